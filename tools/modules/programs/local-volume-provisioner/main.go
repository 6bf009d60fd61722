// Command local-volume-provisioner creates a directory and a local
// PersistentVolume for every claim of its storage class.
//
// The volumes have the type "local", not "hostPath", because the kubelet
// ignores a pod's fsGroup for hostPath volumes.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "path of the kubeconfig of the cluster")
	root := flag.String("root", "", "folder that holds the volumes' directories")
	name := flag.String("provisioner", "pulumi-etcd/local-volume", "name that StorageClasses give as their provisioner")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *kubeconfig, *root, *name); err != nil {
		fmt.Fprintln(os.Stderr, "local-volume-provisioner:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, kubeconfig, root, name string) error {
	if !filepath.IsAbs(root) {
		return fmt.Errorf("--root must be an absolute path, not %q", root)
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("reading kubeconfig %q: %w", kubeconfig, err)
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("building the client: %w", err)
	}
	provisioner := &localVolumes{root: root}
	controller.NewProvisionController(ctx, client, name, provisioner, controller.LeaderElection(false)).Run(ctx)
	return nil
}

type localVolumes struct{ root string }

func (p *localVolumes) Provision(_ context.Context, options controller.ProvisionOptions) (*v1.PersistentVolume, controller.ProvisioningState, error) {
	if options.SelectedNodeName == "" {
		return nil, controller.ProvisioningFinished, fmt.Errorf("no node is selected: set volumeBindingMode of the StorageClass to WaitForFirstConsumer")
	}
	path := filepath.Join(p.root, options.PVName)
	if err := os.MkdirAll(path, 0o770); err != nil {
		return nil, controller.ProvisioningFinished, err
	}
	return volume(options, path), controller.ProvisioningFinished, nil
}

// volume grants whatever the claim asks for: a directory has no size of its own.
func volume(options controller.ProvisionOptions, path string) *v1.PersistentVolume {
	asked := options.PVC.Spec.DeepCopy()
	var granted v1.PersistentVolume
	granted.Name = options.PVName
	granted.Spec.Local = &v1.LocalVolumeSource{Path: path}
	granted.Spec.NodeAffinity = onlyOn(options.SelectedNodeName)
	granted.Spec.Capacity = asked.Resources.Requests
	granted.Spec.AccessModes = asked.AccessModes
	granted.Spec.VolumeMode = asked.VolumeMode
	granted.Spec.PersistentVolumeReclaimPolicy = *options.StorageClass.ReclaimPolicy
	return &granted
}

func onlyOn(node string) *v1.VolumeNodeAffinity {
	named := v1.NodeSelectorRequirement{Key: v1.LabelHostname, Operator: v1.NodeSelectorOpIn, Values: []string{node}}
	term := v1.NodeSelectorTerm{MatchExpressions: []v1.NodeSelectorRequirement{named}}
	return &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{term}}}
}

func (p *localVolumes) Delete(_ context.Context, volume *v1.PersistentVolume) error {
	if volume.Spec.Local == nil || !strings.HasPrefix(volume.Spec.Local.Path, p.root+string(filepath.Separator)) {
		return &controller.IgnoredError{Reason: "its directory is not below " + p.root}
	}
	return os.RemoveAll(volume.Spec.Local.Path)
}
