// Slow-rolling: has the result, and hands it over just before its contract runs out. On time by the letter; what it
// costs is performance, which the auctioneer's predictor learns.

#include <map>

#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "faults/behaviours/put_off.hpp"

namespace conclave {
namespace {

class SlowRoll final : public Behaviour {
 public:
  struct Options : MessageOptions {
    Duration before = std::chrono::milliseconds(20);
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add("before", &Options::before,
                                                              "time between delivery and the end of the contract");
      return table;
    }
  };
  SlowRoll(const Options& options, const Deployment& deployment)
      : Behaviour("slow_roll", deployment, options), before_(options.before) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) held_.clear();
    if (const auto* start = received_in<ContractStart>(input)) ends_[start->task] = start->until;
    if (const auto* award = received_in<Award>(input); award && !award->acknowledged) ends_[award->task] = award->until;
    forward(view, input, out);
  }
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto ready = sent_in<ResultReady>(wanted);
    if (ready && ends_.contains(ready->task) && acts(view)) return;  // it does not say so either
    const auto result = sent_in<ContractResult>(wanted);
    const auto end = result ? ends_.find(result->task) : ends_.end();
    if (end == ends_.end() || end->second - before_ <= view.now || !strikes(view, *result)) return out.put(wanted);
    if (held_.full()) {
      inject(out, "not held back, too many are", *outgoing(view, wanted));
      return out.put(wanted);
    }
    inject(out, "kept the result", ContractResult::kName);
    out.set_timer(timer(0, held_.add(wanted)), end->second - before_ - view.now);
    ends_.erase(end);
  }
  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  const Duration before_;
  std::map<std::uint64_t, Time> ends_;  ///< of its contracts, by task
  PutOff<Effect> held_{1};
};

const bool registered =
    BehaviourCatalog::add<SlowRoll>(
        {.name = "slow_roll",
         .family = "auction",
         .summary = "delivers just before its contract ends",
         .about =
             "It holds each result until the time `before` ahead of the end of the contract. This breaks no rule, but "
             "its performance is far below its promise, and later auctions take that into account.",
         .example = "- { behaviour: slow_roll, agents: \"bidder[3]\", before: 10ms }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("slow_roll", kAttackedBidder);

}  // namespace
}  // namespace conclave
