/**
 * The ZooKeeper backend. It stores each instance as an ephemeral node in the format of Curator and Spring Cloud. Start
 * with {@code ZookeeperRegistry}, which delegates to {@code Registrations} and {@code ServiceWatch}.
 */
@NullMarked
package io.rollcall.zookeeper;

import org.jspecify.annotations.NullMarked;
