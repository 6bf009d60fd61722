import io.etcd.jetcd.*;
import io.etcd.jetcd.support.Observers;
import java.util.concurrent.*;

/** The driver for Java, as ../drivers.ts describes it. */
class Main {
  public static void main(String[] args) throws Exception {
    Client client = Etcd.connect(args[0], args[1]);
    long lease = client.getLeaseClient().grant(10).get().getID();
    client.getLeaseClient().keepAlive(lease, Observers.observer(response -> {}));
    client.getLockClient().lock(bytes("/orders/held/java"), lease).get();
    follow(client, "/orders/busy");
    follow(client, "/orders/quiet");
    for (; ; Thread.sleep(200)) {
      try {
        client.getKVClient().put(bytes("/orders/busy"), ByteSequence.EMPTY).get(1, TimeUnit.SECONDS);
        System.out.println("wrote");
      } catch (ExecutionException | TimeoutException error) {
        System.out.println("failed " + error);
      }
    }
  }

  static void follow(Client client, String key) {
    Etcd.watch(client, bytes(key), Watch.listener(
        response -> response.getEvents().forEach(event -> System.out.println(key + " " + event.getKeyValue().getVersion())),
        error -> System.out.println("failed " + error),
        () -> System.out.println("lost " + key)));
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text.getBytes());
  }
}
