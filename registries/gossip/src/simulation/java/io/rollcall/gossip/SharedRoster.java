package io.rollcall.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A roster that stores only its differences from a shared, immutable roster. This saves memory when each of 10,000
 * simulated members knows all 10,000 members. This class is not thread-safe.
 */
final class SharedRoster extends Roster {
    private static final int NONE = -1;

    private final Roster common;
    private final Map<String, Integer> commonPlaces;
    private final Map<Integer, Member> members = new HashMap<>();
    private final Map<String, Integer> places = new HashMap<>();
    private int size;

    /**
     * Creates a roster on top of {@code common}.
     *
     * @param commonPlaces the index of each member in {@code common}
     */
    SharedRoster(Roster common, Map<String, Integer> commonPlaces) {
        this.common = common;
        this.commonPlaces = commonPlaces;
        this.size = common.size();
    }

    private int place(String name) {
        Integer own = places.get(name);
        return own != null ? own : commonPlaces.getOrDefault(name, NONE);
    }

    @Override
    @Nullable
    Member findByName(String name) {
        int place = place(name);
        return place == NONE ? null : get(place);
    }

    @Override
    public Member get(int place) {
        Member own = members.get(place);
        return own != null ? own : Objects.requireNonNull(common.get(place));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    void put(Member member) {
        int place = place(member.name());
        if (place == NONE) {
            place = size++;
            places.put(member.name(), place);
        }
        members.put(place, member);
    }

    @Override
    void remove(String name) {
        int place = place(name);
        Member last = get(--size);
        members.put(place, last);
        places.put(last.name(), place);
        members.remove(size);
        places.put(name, NONE);
    }
}
