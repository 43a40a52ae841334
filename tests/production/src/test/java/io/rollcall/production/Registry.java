package io.rollcall.production;

import java.util.Map;

/** A registry as the page expects it, with the faults that apply to every registry. */
interface Registry extends AutoCloseable {
    /** Returns the heading of the registry's block on the page. */
    String name();

    /** Returns the addresses, paths and secrets that replace the page's examples in a new process. */
    Map<String, String> replacements(boolean forCaller);

    /** Starts all nodes without any instances, and waits until they respond. */
    void startEmpty();

    /** Kills a node on which the caller depends. */
    void loseNode();

    /** Restarts the lost node, and waits until it has caught up. */
    void restoreNode();

    /** Kills all nodes. */
    void stop();

    @Override
    void close();
}
