package io.rollcall.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.util.ForwardingLoadBalancerHelper;
import io.rollcall.grpc.internal.InstanceBalancerProvider;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class PicksTest {

    /** This must also hold with grpc-services, whose health checks would copy the pick result twice. */
    @Test
    void reusesPickResultOfConnectedInstance() throws Exception {
        RecordingProvider policy = new RecordingProvider();
        LoadBalancerRegistry.getDefaultRegistry().register(policy);
        try (GreeterFleet fleet = new GreeterFleet()) {
            fleet.startServer("a");

            GreeterFleet.call(fleet.channel(builder -> builder.defaultLoadBalancingPolicy(policy.getPolicyName())), 10);

            assertThat(policy.picks).hasSizeGreaterThanOrEqualTo(10);
            PickResult lastPick = policy.picks.get(policy.picks.size() - 1);
            assertThat(policy.picks)
                    .filteredOn(pick -> pick.getSubchannel() != null)
                    .allMatch(pick -> pick == lastPick);
        } finally {
            LoadBalancerRegistry.getDefaultRegistry().deregister(policy);
        }
    }

    /** Wraps Rollcall's policy and records the pickers that the channel receives. */
    private static final class RecordingProvider extends LoadBalancerProvider {
        final List<PickResult> picks = new CopyOnWriteArrayList<>();

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return 5;
        }

        @Override
        public String getPolicyName() {
            return "recording";
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper helper) {
            return new InstanceBalancerProvider().newLoadBalancer(new ForwardingLoadBalancerHelper() {
                @Override
                protected Helper delegate() {
                    return helper;
                }

                @Override
                public void updateBalancingState(ConnectivityState state, SubchannelPicker picker) {
                    helper.updateBalancingState(state, new SubchannelPicker() {
                        @Override
                        public PickResult pickSubchannel(PickSubchannelArgs call) {
                            PickResult pick = picker.pickSubchannel(call);
                            picks.add(pick);
                            return pick;
                        }
                    });
                }
            });
        }
    }
}
