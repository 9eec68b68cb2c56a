import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;
import io.scalecube.cluster.transport.api.TransportConfig;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * A scalecube-cluster member for swimbench. It reports membership events as agent contract lines.
 * Options are the system properties {@code member.*}, and the arguments are the seeds.
 */
public final class ScalecubeMember implements ClusterMessageHandler {
  /** swimbench asks for RTTs where it cannot capture packets. */
  private static final boolean REPORTS_ACKS = System.getenv("SWIMBENCH_REPORT_RTT") != null;

  private static volatile Transport transport;

  private final Set<String> leaving = new HashSet<>();
  private boolean hasJoined;

  public static void main(String[] seeds) throws IOException, ReflectiveOperationException {
    ClusterConfig config = configure(seeds);
    Cluster cluster =
        new ClusterImpl(config)
            .transportFactory(() -> ScalecubeMember::createTransport)
            .handler(bound -> new ScalecubeMember(bound.member(), config))
            .startAwait();
    if (awaitLeaveCommand()) {
      cluster.shutdown();
      cluster.onShutdown().block();
    } else {
      stopWithoutLeaving(cluster);
    }
    // Skips shutdown hooks, so that only the leave command announces a departure.
    Runtime.getRuntime().halt(0);
  }

  /** {@code shutdown()} first gossips a leave for some seconds. These are its other two steps. */
  private static void stopWithoutLeaving(Cluster cluster) throws ReflectiveOperationException {
    Method dispose;
    try {
      dispose = ClusterImpl.class.getDeclaredMethod("dispose");
    } catch (NoSuchMethodException inAnotherVersion) {
      cluster.shutdown();
      cluster.onShutdown().block();
      return;
    }
    dispose.setAccessible(true);
    if (dispose.invoke(cluster) instanceof Mono<?> step) {
      step.block();
    }
    transport.stop().block();
  }

  private static Transport createTransport(TransportConfig config) {
    transport = new TcpTransportFactory().createTransport(config);
    return REPORTS_ACKS ? timingPings(transport) : transport;
  }

  /** The failure detector sends each direct ping as a request, and scalecube does not time it. */
  private static Transport timingPings(Transport inner) {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, args) -> {
              Object result = method.invoke(inner, args);
              if (method.getName().equals("start")) {
                return ((Mono<?>) result).thenReturn(proxy);
              }
              boolean isPing =
                  method.getName().equals("requestResponse")
                      && "sc/fdetector/ping".equals(((Message) args[1]).qualifier());
              return isPing ? timed((Mono<?>) result, args[0].toString()) : result;
            });
  }

  private static Mono<?> timed(Mono<?> request, String peer) {
    return Mono.defer(
        () -> {
          long sentNs = System.nanoTime();
          return request.doOnNext(
              ack -> {
                long rttNs = System.nanoTime() - sentNs;
                emit("{\"event\":\"ack\",\"peer\":%s,\"rttNs\":%d}", quote(peer), rttNs);
              });
        });
  }

  /** scalecube creates its handler after it has bound its port and before it contacts the seeds. */
  private ScalecubeMember(Member self, ClusterConfig config) {
    var detector = config.failureDetectorConfig();
    emit(
        """
        {"event":"ready",%s"id":%s,"implementation":{"name":"scalecube","version":%s},"settings":{\
        "probeIntervalMs":%d,"probeTimeoutMs":%d,"relayCount":%d,"suspicionMs":%d,\
        "antiEntropyMs":%d,"gossipIntervalMs":%d,"gossipFanout":%d}}""",
        REPORTS_ACKS ? "\"acks\":true," : "",
        quote(self.id()),
        quote(option("version")),
        detector.pingInterval(),
        detector.pingTimeout(),
        detector.pingReqMembers(),
        (long) detector.pingInterval() * config.membershipConfig().suspicionMult(),
        config.membershipConfig().syncInterval(),
        config.gossipConfig().gossipInterval(),
        config.gossipConfig().gossipFanout());
    if (config.membershipConfig().seedMembers().isEmpty()) {
      reportJoined();
    }
  }

  @Override
  public synchronized void onMembershipEvent(MembershipEvent event) {
    Member peer = event.member();
    if (event.isAdded()) {
      report(peer, "alive");
      reportJoined();
    } else if (event.isLeaving()) {
      leaving.add(peer.id());
      report(peer, "left");
    } else if (event.isRemoved() && !leaving.remove(peer.id())) {
      // REMOVED also follows LEAVING, one suspicion timeout later. That is not a failure.
      report(peer, "dead");
    }
  }

  private void reportJoined() {
    if (!hasJoined) {
      hasJoined = true;
      emit("{\"event\":\"joined\"}");
    }
  }

  private static void report(Member peer, String state) {
    emit(
        "{\"event\":\"member\",\"peer\":%s,\"id\":%s,\"state\":%s}",
        quote(peer.address()), quote(peer.id()), quote(state));
  }

  private static ClusterConfig configure(String[] seeds) {
    ClusterConfig preset =
        switch (option("preset")) {
          case "wan" -> ClusterConfig.defaultWanConfig();
          case "local" -> ClusterConfig.defaultLocalConfig();
          default -> ClusterConfig.defaultLanConfig();
        };
    return preset
        .memberAlias(option("name"))
        .externalHost(option("externalHost"))
        .externalPort(Integer.valueOf(option("externalPort")))
        .transport(c -> c.port(option("port", c.port())))
        .failureDetector(
            c ->
                c.pingInterval(option("pingInterval", c.pingInterval()))
                    .pingTimeout(option("pingTimeout", c.pingTimeout()))
                    .pingReqMembers(option("pingReqMembers", c.pingReqMembers())))
        .gossip(
            c ->
                c.gossipInterval(option("gossipInterval", (int) c.gossipInterval()))
                    .gossipFanout(option("gossipFanout", c.gossipFanout())))
        .membership(
            c ->
                c.seedMembers(seeds)
                    .suspicionMult(option("suspicionMult", c.suspicionMult()))
                    .syncInterval(option("syncInterval", c.syncInterval())));
  }

  /** Returns false after a shutdown command or at the end of stdin. */
  private static boolean awaitLeaveCommand() throws IOException {
    var stdin = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = stdin.readLine()) != null && !line.contains("\"shutdown\""); ) {
      if (line.contains("\"leave\"")) {
        return true;
      }
    }
    return false;
  }

  private static String option(String name) {
    return System.getProperty("member." + name);
  }

  private static int option(String name, int fallback) {
    return option(name) == null ? fallback : Integer.parseInt(option(name));
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static void emit(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
