package io.rollcall.wasm;

import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Picks candidates with a WebAssembly module. If the module picks no candidate or is unavailable, the least-request
 * strategy picks instead. If a working module has a filter, least-request picks only among the candidates that pass the
 * filter.
 *
 * <p><em>Concurrency:</em> a pick reads one volatile reference. {@link #refresh} replaces that reference under this
 * object's lock, so an older module never overwrites a newer module.
 */
final class WasmPicker implements Picker, ModuleFile.ChangeListener {
    private static final Strategy FALLBACK_STRATEGY = Strategies.leastRequest();

    private final Candidates candidates;
    private final ModuleFile file;
    private final ServiceInstance caller;
    private final GuestPool guests;
    private final Randomness random;
    private volatile Choice choice;

    /**
     * The module and the fallback picker that are currently in use.
     *
     * @param task the module and its candidate table, or null if only the fallback picks
     * @param fallback the fallback picker
     */
    private record Choice(GuestPool.@Nullable Task task, Picker fallback) {}

    WasmPicker(Candidates candidates, ModuleFile file, ServiceInstance caller) {
        this.candidates = candidates;
        this.file = file;
        this.caller = caller;
        this.guests = candidates.keep(GuestPool.class, GuestPool::new);
        this.random = candidates.randomness();
        this.choice = new Choice(null, FALLBACK_STRATEGY.compile(candidates));
    }

    @Override
    public Candidate pick(RequestContext request) {
        Choice currentChoice = choice;
        GuestPool.Task task = currentChoice.task();
        if (task != null && !task.module().isDisabled()) {
            String key = candidates.key(request);
            int row = guests.pick(task, random.nextLong(), CandidateTable.hash(key));
            if (row != GuestPool.NO_PICK) {
                return task.table().candidate(row);
            }
        }
        return currentChoice.fallback().pick(request);
    }

    /**
     * Picks the instance for a retry with the least-request strategy. The module is not called, because it may use
     * round-robin, and a retry must not advance the rotation.
     */
    @Override
    public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        return choice.fallback().pickOther(request, tried);
    }

    /** Switches to the file's current module. */
    @Override
    public synchronized void refresh() {
        StrategyModule module = file.module();
        if (module == null || module.isDisabled()) {
            choice = new Choice(null, FALLBACK_STRATEGY.compile(candidates));
            return;
        }
        try {
            choice = Uninterrupted.run(() -> createChoice(module));
        } catch (ModuleException e) {
            module.disable(String.valueOf(e.getMessage()));
            choice = new Choice(null, FALLBACK_STRATEGY.compile(candidates));
        }
    }

    private Choice createChoice(StrategyModule module) throws ModuleException {
        GuestPool.Task unfilteredTask = createTask(module, candidates.list());
        List<Candidate> matches = guests.filterCandidates(unfilteredTask);
        boolean modulePicks = module.exports().hasPick() && matches.size() > 1;
        if (matches.size() == unfilteredTask.table().size()) {
            return new Choice(modulePicks ? unfilteredTask : null, FALLBACK_STRATEGY.compile(candidates));
        }
        return new Choice(
                modulePicks ? createTask(module, matches) : null,
                FALLBACK_STRATEGY.compile(new FilteredCandidates(matches, candidates)));
    }

    private GuestPool.Task createTask(StrategyModule module, List<Candidate> members) {
        return new GuestPool.Task(
                module, new CandidateTable(module.exports().metadata().keySet(), members, caller));
    }

    private record FilteredCandidates(List<Candidate> list, Candidates delegate) implements Candidates {

        @Override
        public @Nullable String key(RequestContext request) {
            return delegate.key(request);
        }

        @Override
        public <T> T keep(Class<T> type, Supplier<T> factory) {
            return delegate.keep(type, factory);
        }

        @Override
        public Randomness randomness() {
            return delegate.randomness();
        }

        @Override
        public TimeSource time() {
            return delegate.time();
        }
    }
}
