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
 * The response of a name server for one name. This class is immutable.
 *
 * @param records the records of the requested type, which may be empty
 * @param alias the CNAME target to query next if there are no records, or null
 * @param additionalAddresses the IPv4 addresses from the additional section, by host. IPv6 addresses in that section
 *     are ignored. Rollcall prefers IPv4, and the host may have an IPv4 address that a DNS cache left out
 * @param ttl the time to live in seconds, which also applies to an empty result
 */
record DnsAnswer(
        List<Record> records, @Nullable Name alias, Map<Name, List<InetAddress>> additionalAddresses, long ttl) {

    /** Parses a successful response. */
    static DnsAnswer of(Message response, int type) {
        List<Record> records = new ArrayList<>();
        Name alias = null;
        long ttl = Long.MAX_VALUE;
        for (Record record : response.getSection(Section.ANSWER)) {
            ttl = Math.min(ttl, record.getTTL());
            if (record.getType() == type) {
                records.add(record);
            } else if (record instanceof CNAMERecord cname) {
                alias = cname.getTarget();
            }
        }
        Map<Name, List<InetAddress>> additionalAddresses = new HashMap<>();
        for (Record record : response.getSection(Section.ADDITIONAL)) {
            if (record instanceof ARecord ipv4Record) {
                additionalAddresses
                        .computeIfAbsent(ipv4Record.getName(), name -> new ArrayList<>())
                        .add(ipv4Record.getAddress());
            }
        }
        return new DnsAnswer(
                records,
                records.isEmpty() ? alias : null,
                additionalAddresses,
                ttl == Long.MAX_VALUE ? negativeTtl(response) : ttl);
    }

    /** Returns the TTL of a negative response, as defined in RFC 2308. */
    private static long negativeTtl(Message response) {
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

    /** Returns the address of an A or AAAA record, or an empty stream for other records. */
    private static Stream<InetAddress> address(Record record) {
        if (record instanceof ARecord ipv4Record) {
            return Stream.of(ipv4Record.getAddress());
        }
        return record instanceof AAAARecord ipv6Record ? Stream.of(ipv6Record.getAddress()) : Stream.empty();
    }
}
