// Command pulumi-resource-tls is a plugin for the npm package @pulumi/tls.
//
// Pulumi's own plugin combines HashiCorp's Terraform provider for TLS with
// Pulumi's bridge. Other modules cannot import that plugin, because its go.mod
// replaces a dependency by a local folder. So this command combines the same two.
// The path of this module is below that of the provider, because the provider's
// package is internal.
package main

import (
	"context"
	"log"

	"github.com/hashicorp/terraform-provider-tls/internal/provider"
	pf "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/tfbridge"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge/tokens"
)

// version is set by the linker. It must be the version of the npm package @pulumi/tls.
var version string

func main() {
	info := tfbridge.ProviderInfo{
		P:       pf.ShimProvider(provider.New()),
		Name:    "tls",
		Version: version,
		// Metadata of a generated SDK, which does not exist here.
		MetadataInfo: tfbridge.NewProviderMetadata([]byte("{}")),
		// As in Pulumi's own plugin, so that both plugins can read the same state.
		EnableZeroDefaultSchemaVersion: true,
		// As in Pulumi's own plugin, so that previews show the same differences.
		EnableAccurateBridgePreview: true,
	}
	// tls_private_key becomes tls:index/privateKey:PrivateKey, as in the npm package.
	if err := info.ComputeTokens(tokens.SingleModule("tls_", "index", tokens.MakeStandard("tls"))); err != nil {
		log.Fatalf("pulumi-resource-tls: naming the provider's resources: %v", err)
	}
	// TypeScript programs have their types from npm, and never request the schema.
	pf.Main(context.Background(), "tls", info, pf.ProviderMetadata{PackageSchema: []byte("{}")})
}
