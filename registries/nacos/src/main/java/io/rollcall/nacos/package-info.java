/**
 * The Nacos backend. It registers and fetches instances over HTTP, and receives pushed changes over gRPC. Start with
 * {@code NacosRegistry}, which delegates to {@code NacosRegistrations}, {@code NacosLists} and {@code NacosWatch}.
 */
@NullMarked
package io.rollcall.nacos;

import org.jspecify.annotations.NullMarked;
