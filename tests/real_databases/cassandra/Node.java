import java.io.*;
import java.lang.reflect.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.cassandra.concurrent.Stage;
import org.apache.cassandra.db.*;
import org.apache.cassandra.db.context.CounterContext;
import org.apache.cassandra.db.rows.*;
import org.apache.cassandra.gms.*;
import org.apache.cassandra.hints.HintsService;
import org.apache.cassandra.locator.InetAddressAndPort;
import org.apache.cassandra.net.*;
import org.apache.cassandra.service.*;
import org.apache.cassandra.service.paxos.PaxosState;
import org.apache.cassandra.tools.*;
import org.apache.cassandra.utils.*;

/**
 * An unchanged Cassandra node, with a socket on loopback for tests.
 *
 * Each connection sends one line: a command and its arguments. The answer ends with "ok" unless the command failed.
 */
public class Node {
    /** Verbs, and addresses of senders. */
    static volatile Set<String> lost = Set.of();
    static volatile double lossRate = 1;
    static final AtomicLong sent = new AtomicLong();
    static final List<Stage> REQUEST_STAGES =
        List.of(Stage.READ, Stage.MUTATION, Stage.COUNTER_MUTATION, Stage.REQUEST_RESPONSE, Stage.INTERNAL_RESPONSE);

    /** The node's wall clock. Timeouts don't use it. */
    public static class ShiftedClock extends Clock.Default {
        static volatile long aheadMs = Long.getLong("node.ahead_ms");

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis() + aheadMs;
        }
    }

    public static void main(String[] arguments) throws Exception {
        CassandraDaemon.main(new String[0]);
        MessagingService.instance().inboundSink.add(Node::arrives);
        MessagingService.instance().outboundSink.add((message, target) -> {
            if (REQUEST_STAGES.contains(message.verb().stage)) sent.incrementAndGet();
            return true;
        });
        ServerSocket server = new ServerSocket(Integer.getInteger("node.port"), 8, FBUtilities.getJustBroadcastAddress());
        while (true) {
            try (Socket socket = server.accept(); PrintStream out = new PrintStream(socket.getOutputStream())) {
                try {
                    String line = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
                    List<String> words = List.of(line.split(" "));
                    answer(words.get(0), words.subList(1, words.size()), out);
                    out.print("ok");
                } catch (Throwable error) {
                    error.printStackTrace(out);
                }
            }
        }
    }

    static void answer(String command, List<String> words, PrintStream out) throws Exception {
        switch (command) {
            case "lose" -> lost = Set.copyOf(words);
            case "loss-rate" -> lossRate = Double.parseDouble(words.get(0));
            case "down", "up" -> mark(words, command.equals("up"));
            case "live" -> StorageService.instance.getLiveNodes().forEach(out::println);
            case "phi" -> ((FailureDetector) FailureDetector.instance).setPhiConvictThreshold(Double.parseDouble(words.get(0)));
            case "clock" -> ShiftedClock.aheadMs = Long.parseLong(words.get(0));
            case "cells" -> printCells(table(words), words.get(2), out);
            case "truncate" -> table(words).truncateBlockingWithoutSnapshot();
            case "evict" -> PaxosState.RECENT.clear();
            case "settle" -> out.print(settle(words));
            case "expire" -> expireRequests();
            case "hints" -> deliverHints();
            case "nodetool" -> nodetool(words, out);
            default -> throw new IllegalArgumentException(command);
        }
    }

    /** A node sends some repairs and commits to itself. No network could lose those. Pings are for settle(). */
    static boolean arrives(Message<?> message) {
        String verb = message.verb().name();
        if (message.from().equals(FBUtilities.getBroadcastAddressAndPort()) || verb.startsWith("PING")) return true;
        boolean mayBeLost = lost.contains(verb) || lost.contains(message.from().getHostAddress(false));
        return !mayBeLost || Math.random() >= lossRate;
    }

    /** Do now what the failure detector would do later. */
    static void mark(List<String> addresses, boolean isUp) throws Exception {
        for (String address : addresses) {
            InetAddressAndPort peer = InetAddressAndPort.getByName(address);
            Gossiper.runInGossipStageBlocking(() -> {
                EndpointState state = Gossiper.instance.getEndpointStateForEndpoint(peer);
                if (isUp && !state.isAlive()) Gossiper.instance.realMarkAlive(peer, state);
                if (!isUp && state.isAlive()) Gossiper.instance.markDead(peer, state);
            });
        }
    }

    static ColumnFamilyStore table(List<String> names) {
        return Keyspace.open(names.get(0)).getColumnFamilyStore(names.get(1));
    }

    /** Print what this node stores: a text, a count, the items of a set, or "tombstone". No other node is asked. */
    static void printCells(ColumnFamilyStore table, String key, PrintStream out) throws Exception {
        long now = FBUtilities.nowInSeconds();
        var read = SinglePartitionReadCommand.fullPartitionRead(table.metadata(), now, ByteBufferUtil.bytes(key));
        try (var controller = read.executionController(); var rows = read.queryMemtableAndDisk(table, controller)) {
            while (rows.hasNext()) {
                Row row = (Row) rows.next();
                if (row.hasComplexDeletion()) out.println("tombstone");
                for (Cell<?> cell : row.cells()) {
                    if (!cell.isLive(now)) out.println("tombstone");
                    else if (cell.isCounterCell()) out.println(CounterContext.instance().total(cell));
                    else out.println(ByteBufferUtil.string(cell.path() == null ? cell.buffer() : cell.path().get(0)));
                }
            }
        }
    }

    /** Wait until this node is idle, and these peers have what it sent. Return how many messages it has ever sent. */
    static long settle(List<String> peers) throws Exception {
        for (Stage stage : REQUEST_STAGES) {
            while (stage.executor().getPendingTaskCount() + stage.executor().getActiveTaskCount() > 0) Thread.sleep(1);
        }
        long count = sent.get();
        // A connection keeps its order, so a ping arrives after everything before it.
        ConnectionType connection = ConnectionType.SMALL_MESSAGES;
        for (int attempt = 0; attempt < 30; attempt++) {
            Semaphore replies = new Semaphore(0);
            for (String peer : peers) {
                var ping = Message.out(Verb.PING_REQ, PingRequest.get(connection));
                MessagingService.instance().sendWithCallback(ping, InetAddressAndPort.getByName(peer), reply -> replies.release(), connection);
            }
            if (replies.tryAcquire(peers.size(), 1, TimeUnit.SECONDS)) return count;
        }
        throw new TimeoutException("no reply to a ping");
    }

    /** Do now what a timer would do later: give up on unanswered requests, which leaves hints for writes. */
    static void expireRequests() throws Exception {
        Method expire = RequestCallbacks.class.getDeclaredMethod("forceExpire");
        expire.setAccessible(true);
        expire.invoke(MessagingService.instance().callbacks);
    }

    /** Do now what two timers of 10 s would do later: write the hints to files, and send those to the live nodes. */
    static void deliverHints() throws Exception {
        HintsService hints = HintsService.instance;
        var hostIds = StorageService.instance.getTokenMetadata().getEndpointToHostIdMapForReading();
        hints.flushAndFsyncBlockingly(hostIds.values());
        List<Object> parts = new ArrayList<>();
        for (String name : List.of("catalog", "writeExecutor", "dispatchExecutor", "isDispatchPaused")) {
            Field field = HintsService.class.getDeclaredField(name);
            field.setAccessible(true);
            parts.add(field.get(hints));
        }
        Constructor<?> trigger = Class.forName("org.apache.cassandra.hints.HintsDispatchTrigger").getDeclaredConstructors()[0];
        trigger.setAccessible(true);
        hints.resumeDispatch();
        for (InetAddressAndPort peer : Gossiper.instance.getLiveMembers()) {
            for (int attempt = 0; hasHintFile(hostIds.get(peer)); attempt++) {
                if (attempt == 3000) throw new TimeoutException(peer + " doesn't take its hints");
                ((Runnable) trigger.newInstance(parts.toArray())).run();
                Thread.sleep(20);
            }
        }
        hints.pauseDispatch();
    }

    /** A file is only deleted once its target has acknowledged all hints in it. */
    static boolean hasHintFile(UUID hostId) {
        File folder = new File(System.getProperty("cassandra.storagedir"), "hints");
        return folder.list((parent, name) -> name.startsWith(hostId.toString()) && name.endsWith(".hints")).length > 0;
    }

    /** The real nodetool, without the two seconds that a new JVM takes. */
    static void nodetool(List<String> words, PrintStream out) {
        List<String> arguments = new ArrayList<>(List.of("-p", System.getProperty("cassandra.jmx.local.port")));
        arguments.addAll(words);
        INodeProbeFactory probes = new INodeProbeFactory() {
            public NodeProbe create(String host, int port) throws IOException {
                return new NodeProbe(host, port);
            }

            public NodeProbe create(String host, int port, String user, String password) throws IOException {
                return create(host, port);
            }
        };
        int status = new NodeTool(probes, new Output(out, out)).execute(arguments.toArray(String[]::new));
        if (status != 0) throw new IllegalStateException("nodetool ended with " + status);
    }
}
