package io.rollcall.dns;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;

/**
 * A name server's answer about a name. Immutable.
 *
 * @param records the records of the requested type; empty if there are none
 * @param alias another name to ask for, if there are none
 * @param added the IPv4 addresses of hosts that the records name, if the server added them. Added IPv6 addresses are
 *     ignored: a cache adds only what it has, so they do not show that the host has no IPv4 address
 * @param ttl in seconds, also of the fact that there are no records
 */
record DnsAnswer(List<Record> records, @Nullable Name alias, Map<Name, List<InetAddress>> added, long ttl) {

    /** Reads a successful response. */
    static DnsAnswer of(Message response, int type) {
        List<Record> records = new ArrayList<>();
        Name alias = null;
        long ttl = Long.MAX_VALUE;
        for (Record record : response.getSection(Section.ANSWER)) {
            ttl = Math.min(ttl, record.getTTL());
            if (record.getType() == type) {
                records.add(record);
            } else if (record instanceof CNAMERecord canonical) {
                alias = canonical.getTarget();
            }
        }
        Map<Name, List<InetAddress>> added = new HashMap<>();
        for (Record record : response.getSection(Section.ADDITIONAL)) {
            if (record instanceof ARecord four) {
                added.computeIfAbsent(four.getName(), name -> new ArrayList<>()).add(four.getAddress());
            }
        }
        return new DnsAnswer(
                records, records.isEmpty() ? alias : null, added, ttl == Long.MAX_VALUE ? none(response) : ttl);
    }

    /** How long the absence of records is valid, by RFC 2308. */
    private static long none(Message response) {
        return response.getSection(Section.AUTHORITY).stream()
                .filter(SOARecord.class::isInstance)
                .map(SOARecord.class::cast)
                .mapToLong(soa -> Math.min(soa.getTTL(), soa.getMinimum()))
                .findFirst()
                .orElse(0);
    }

    List<InetAddress> addresses() {
        return records.stream().flatMap(DnsAnswer::address).toList();
    }

    /** The address that a record has, if it is one of an address. */
    private static Stream<InetAddress> address(Record record) {
        if (record instanceof ARecord four) {
            return Stream.of(four.getAddress());
        }
        return record instanceof AAAARecord six ? Stream.of(six.getAddress()) : Stream.empty();
    }
}
