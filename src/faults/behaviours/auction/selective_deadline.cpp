// Selective deadline: an auctioneer for whom the bids of some come too late, whenever they come. Those left out see
// nothing but that they have lost.

#include <algorithm>

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

class SelectiveDeadline final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> victims;
    static const ParamTable& params() {
      static const auto table = message_params<Options>().require(
          "victims", &Options::victims, "bidders whose bids are never in time, such as `bidder[3]`");
      return table;
    }
  };
  SelectiveDeadline(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("selective_deadline", deployment, options),
        victims_(agents_called(options.victims, deployment)) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_names(options.victims, deployment, written, diagnostics);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* bid = received_in<Bid>(input);
    if (!bid || !strikes(view, *bid)) return forward(view, input, out);
    const AgentId from = std::get<Message>(input).from;
    if (std::find(victims_.begin(), victims_.end(), from) == victims_.end()) return forward(view, input, out);
    inject(out, "called it too late", Bid::kName, from);
  }

 private:
  const std::vector<AgentId> victims_;
};

const bool registered =
    BehaviourCatalog::add<SelectiveDeadline>(
        {.name = "selective_deadline",
         .family = "auction",
         .summary = "an auctioneer that treats the bids of some bidders as late",
         .about =
             "Bids of the `victims` are dropped as if they had missed the deadline. The checker auction_trust sees "
             "their arrival times. The gap to the optimum in the outcome shows the cost.",
         .example = "- { behaviour: selective_deadline, agents: auctioneer, victims: [\"bidder[0]\"] }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("selective_deadline", kAttackedAuctioneer);

}  // namespace
}  // namespace conclave
