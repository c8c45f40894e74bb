// Stale stamp: an agent of CBBA that keeps telling what it knew at first, with stamps that say that it has just heard
// so from everybody. Who believes it takes back what it had right.

#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "words/auction/bundle_stream.hpp"

namespace conclave {
namespace {

class StaleStamp final : public Behaviour {
 public:
  struct Options : MessageOptions {
    std::uint32_t keep = 2;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("keep", &Options::keep, "the round whose table it keeps sending", {.least = 1});
      return table;
    }
  };
  StaleStamp(const Options& options, const Deployment& deployment)
      : Behaviour("stale_stamp", deployment, options), keep_(options.keep) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    sent_in<BundleBoard>(wanted) ? repeat(old_board_, view, wanted, out) : repeat(old_table_, view, wanted, out);
  }

 private:
  template <class Table>
  void repeat(std::optional<Table>& old, const View& view, const Effect& wanted, Outbox& out) {
    const auto table = sent_in<Table>(wanted);
    if (!table || !strikes(view, *table)) return out.put(wanted);
    if (++told_ <= keep_) old = *table;
    if (told_ <= keep_) return out.put(wanted);
    Table changed = *old;
    for (Time& stamp : changed.heard) stamp = view.now;
    inject(out, "told old news as new", Table::kName);
    out.put(with_body(wanted, share(std::move(changed))));
  }

  const std::uint32_t keep_;
  std::uint32_t told_ = 0;
  std::optional<BundleTable> old_table_;
  std::optional<BundleBoard> old_board_;
};

const bool registered =
    BehaviourCatalog::add<StaleStamp>(
        {.name = "stale_stamp",
         .family = "auction",
         .summary = "in CBBA, sends old tables with fresh timestamps",
         .about =
             "From round `keep` on, its tables stay the same, but their timestamps claim recent contact with every "
             "agent. CBBA prefers the newer timestamp, so the other agents discard correct information.",
         .example = "- { behaviour: stale_stamp, agents: \"bidder[3]\", keep: 2 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("stale_stamp", kAttackedCbbaAgent);

}  // namespace
}  // namespace conclave
