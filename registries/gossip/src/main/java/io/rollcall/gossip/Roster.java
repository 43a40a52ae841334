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
    private final Map<String, Integer> indexByName = new HashMap<>();

    @Nullable
    Member findByName(String name) {
        Integer index = indexByName.get(name);
        return index == null ? null : members.get(index);
    }

    @Override
    public Member get(int index) {
        return members.get(index);
    }

    @Override
    public int size() {
        return members.size();
    }

    /** Adds a member, or replaces the member with the same name. */
    void put(Member member) {
        Integer index = indexByName.putIfAbsent(member.name(), size());
        if (index == null) {
            members.add(member);
        } else {
            members.set(index, member);
        }
    }

    /** Removes a member, which must be present. The last member moves to the freed index. */
    void remove(String name) {
        int index = Objects.requireNonNull(indexByName.remove(name));
        Member lastMember = members.remove(size() - 1);
        if (index < size()) {
            members.set(index, lastMember);
            indexByName.put(lastMember.name(), index);
        }
    }
}
