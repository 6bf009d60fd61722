// Connects to etcd with jetcd, which reads only PKCS#8 keys.
import io.etcd.jetcd.*;
import io.etcd.jetcd.options.WatchOption;
import java.io.File;
import java.time.Duration;

class Etcd {
  static Client connect(String url, String folder) throws Exception {
    return Client.builder().endpoints(url)
        .sslContext(tls -> tls.trustManager(new File(folder, "ca.crt"))
            .keyManager(new File(folder, "tls.crt"), new File(folder, "tls.key")))
        .keepaliveTime(Duration.ofSeconds(10)).keepaliveTimeout(Duration.ofSeconds(5)).keepaliveWithoutCalls(false)
        .build();
  }

  static Watch.Watcher watch(Client client, ByteSequence key, Watch.Listener listener) {
    return client.getWatchClient().watch(key, WatchOption.builder().withProgressNotify(true).build(), listener);
  }
}
