// Silent views: says nothing in every k-th view, and is the best of replicas in the others. Where it leads such a view
// the others wait for a timeout, and where timeouts grow they must also shrink again.

#include "faults/behaviours/consensus/attacked_roles.hpp"
#include "faults/behaviours/consensus/selective.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class SilentViews final : public Selective {
 public:
  struct Options : WindowOptions {
    std::uint64_t every = 2;
    std::uint64_t offset = 0;
    static const ParamTable& params() {
      static const auto table = window_params<Options>()
                                    .add("every", &Options::every, "k: it is silent in one of k views", {.least = 1})
                                    .add("offset", &Options::offset, "views v with v mod k equal to this are silent");
      return table;
    }
  };
  SilentViews(const Options& options, const Deployment& deployment)
      : Selective("silent_views", deployment, options.window()), every_(options.every), offset_(options.offset) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (options.offset < options.every) return;
    const Value* offset = written.find("offset");
    diagnostics.error(offset ? offset->at : written.at, "no view would be silent",
                      fmt::format("expected less than every, {}", options.every));
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* said = std::get_if<Emit>(&wanted))
      if (const auto* entered = said->event->as<ViewEntered>()) view_ = entered->view;
    Selective::on_effect(view, wanted, out);
  }

  /// A vote can leave after its replica has entered the next view, as Simplex's vote to finalize does.
  bool withholds(const View&, const Record& message, AgentId) override {
    const Meaning meaning = message.innermost().meaning();
    const bool belongs_to_view = meaning.role == MessageRole::vote || meaning.role == MessageRole::proposal;
    return (belongs_to_view ? meaning.view.value_or(view_) : view_) % every_ == offset_;
  }

 private:
  const std::uint64_t every_;
  const std::uint64_t offset_;
  std::uint64_t view_ = 0;  ///< that it is in, as it says itself
};

const bool registered =
    BehaviourCatalog::add<SilentViews>(
        {.name = "silent_views",
         .family = "consensus",
         .summary = "sends nothing in every k-th view",
         .about =
             "It is silent in the views v with v mod `every` = `offset`: it sends no proposal or vote of such a view, "
             "and "
             "no other message while it is in one. In PBFT, with `every` equal to the group size and `offset` equal to "
             "its "
             "rank, it lets exactly the views that it leads time out. For any order of leaders, use `withhold` with "
             "`when: { role: proposal }`.",
         .example = "- { behaviour: silent_views, agents: \"replica[1]\", every: 4, offset: 1 }",
         .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}}) &&
    declare_attacked_role("silent_views", kAttackedReplica);

}  // namespace
}  // namespace conclave
