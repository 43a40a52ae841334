/**
 * The gossip backend, which needs no registry server. The processes form a cluster with the protocol of memberlist and
 * Serf, and announce their instances to each other.
 *
 * <p>Start with {@code GossipRegistry}. The classes form four layers:
 *
 * <ul>
 *   <li>Backend: {@code GossipRegistry} and {@code LocalMember} connect the SDK to the cluster. {@code Directory},
 *       {@code Tags} and {@code DetailsFetcher} map members to instances.
 *   <li>Protocol: {@code Gossip} coordinates {@code Membership}, {@code Prober}, {@code Broadcasts} and
 *       {@code SerfLayer}.
 *   <li>Transport: {@code Wire} is the interface, and {@code Sockets} and {@code StreamExchanges} implement it.
 *   <li>Encoding: {@code Messages}, {@code Packets} and {@code Streams} build on {@code Values}, {@code Lzw} and
 *       {@code Keyring}.
 * </ul>
 *
 * <p>The layers share one package so that only the provider has to be public. With a package per layer, most of these
 * classes would have to be public. The simulation and the tests also need package-private access to every layer.
 */
@NullMarked
package io.rollcall.gossip;

import org.jspecify.annotations.NullMarked;
