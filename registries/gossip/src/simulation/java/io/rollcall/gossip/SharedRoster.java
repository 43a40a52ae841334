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

    private final Roster baseRoster;
    private final Map<String, Integer> baseIndexes;
    private final Map<Integer, Member> members = new HashMap<>();
    private final Map<String, Integer> indexByName = new HashMap<>();
    private int size;

    /**
     * Creates a roster on top of {@code baseRoster}.
     *
     * @param baseIndexes the index of each member in {@code baseRoster}
     */
    SharedRoster(Roster baseRoster, Map<String, Integer> baseIndexes) {
        this.baseRoster = baseRoster;
        this.baseIndexes = baseIndexes;
        this.size = baseRoster.size();
    }

    private int findIndex(String name) {
        Integer localIndex = indexByName.get(name);
        return localIndex != null ? localIndex : baseIndexes.getOrDefault(name, NONE);
    }

    @Override
    @Nullable
    Member findByName(String name) {
        int index = findIndex(name);
        return index == NONE ? null : get(index);
    }

    @Override
    public Member get(int index) {
        Member localMember = members.get(index);
        return localMember != null ? localMember : Objects.requireNonNull(baseRoster.get(index));
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    void put(Member member) {
        int index = findIndex(member.name());
        if (index == NONE) {
            index = size++;
            indexByName.put(member.name(), index);
        }
        members.put(index, member);
    }

    @Override
    void remove(String name) {
        int index = findIndex(name);
        Member lastMember = get(--size);
        members.put(index, lastMember);
        indexByName.put(lastMember.name(), index);
        members.remove(size);
        indexByName.put(name, NONE);
    }
}
