package io.rollcall.gossip;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A collection of members with access by name, and access by index for random selection. The order has no meaning. This
 * class is not thread-safe.
 */
class Roster extends AbstractList<Member> implements RandomAccess {
    private final List<Member> members = new ArrayList<>();
    private final Map<String, Integer> places = new HashMap<>();

    @Nullable
    Member findByName(String name) {
        Integer place = places.get(name);
        return place == null ? null : members.get(place);
    }

    @Override
    public Member get(int place) {
        return members.get(place);
    }

    @Override
    public int size() {
        return members.size();
    }

    /** Adds a member, or replaces the member with the same name. */
    void put(Member member) {
        Integer place = places.putIfAbsent(member.name(), size());
        if (place == null) {
            members.add(member);
        } else {
            members.set(place, member);
        }
    }

    /** Removes a member, which must be present. The last member moves to the freed index. */
    void remove(String name) {
        int place = Objects.requireNonNull(places.remove(name));
        Member last = members.remove(size() - 1);
        if (place < size()) {
            members.set(place, last);
            places.put(last.name(), place);
        }
    }
}
