package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.WatchEvents;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Map;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
class ServiceWatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), TIMEOUT);

    @RegisterExtension
    static final ZookeeperServer ZOOKEEPER = ZookeeperServer.start();

    /** ZooKeeper's client sends this event if it cannot start a SASL login. */
    @Test
    void endsAfterEventWithoutState() {
        ZookeeperUrl url = ZookeeperUrl.of(ZOOKEEPER.uri());
        RecordingListener listener = new RecordingListener();
        try (Sessions sessions = new Sessions(url, CONTEXT);
                WatchEvents events = new WatchEvents(listener)) {
            NodeReader reader = new NodeReader(sessions, url.root(), CONTEXT);
            ServiceWatch watch =
                    new ServiceWatch(sessions, reader, url.root(), Map.of(), TIMEOUT, CONTEXT.clock(), events);
            Thread.ofPlatform().daemon().start(() -> events.run(watch));
            await().until(() -> listener.keepAlives() > 0);

            watch.process(new WatchedEvent(EventType.None, null, null));

            assertThat(listener.awaitEnd()).hasMessageContaining("the connection was lost");
        }
    }
}
