package io.rollcall.testing;

import io.rollcall.Rollcall;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ChildProcess;
import io.undertow.Undertow;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A process that serves HTTP and registers: for {@link ChildProcess}. Its arguments are the registry's URL, its
 * service, its id, and optional actions:
 *
 * <ul>
 *   <li>{@code exit}: calls {@code System.exit(3)} when it is up
 *   <li>{@code close}: closes its Rollcall when it is up, and prints {@code closed}
 *   <li>{@code exit-when-superseded}: calls {@code System.exit(4)} inside the listener
 * </ul>
 *
 * It prints {@code state …} for each change of its registration, and {@link ChildProcess#READY} when it is up.
 */
public final class ChildInstance {
    private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(60);
    /** Long enough for callers on a busy machine to see the drain before the process exits. */
    private static final Duration DRAIN_DELAY = Duration.ofSeconds(3);

    private static final String HOST = "127.0.0.1";
    private static final PrintStream OUT = System.out;

    private ChildInstance() {}

    /** Runs until it is terminated. */
    public static void main(String[] args) throws InterruptedException {
        List<String> actions = List.of(args).subList(3, args.length);
        int port = serve(args[2]);
        Rollcall rollcall = Rollcall.builder()
                .registry(args[0])
                .drainDelay(DRAIN_DELAY)
                .listener(new PrintingListener(actions.contains("exit-when-superseded")))
                .build();
        rollcall.register(ServiceInstance.named(args[1])
                        .id(args[2])
                        .host(HOST)
                        .port(port)
                        .build())
                .awaitUp(REGISTRATION_TIMEOUT);
        OUT.println(ChildProcess.READY);
        if (actions.contains("exit")) {
            System.exit(3);
        }
        if (actions.contains("close")) {
            rollcall.close();
            OUT.println("closed");
        }
        new CountDownLatch(1).await();
    }

    /**
     * Starts a server that responds with {@code id}, and returns its port. The server sends headers and body in one
     * write, because a kill between two writes would truncate a response that no caller can recover.
     */
    private static int serve(String id) {
        Undertow server = Undertow.builder()
                .addHttpListener(
                        0, HOST, exchange -> exchange.getResponseSender().send(id))
                .build();
        server.start();
        return ((InetSocketAddress) server.getListenerInfo().get(0).getAddress()).getPort();
    }

    private record PrintingListener(boolean exits) implements RollcallListener {

        @Override
        public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
            OUT.println("state " + event.after());
            if (exits && event.after() == Registration.State.SUPERSEDED) {
                System.exit(4);
            }
        }
    }
}
