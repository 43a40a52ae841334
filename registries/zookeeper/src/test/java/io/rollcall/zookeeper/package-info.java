/** Tests the ZooKeeper backend against real servers. */
@NullMarked
package io.rollcall.zookeeper;

import org.jspecify.annotations.NullMarked;
