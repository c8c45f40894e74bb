// An origin that changes its mind: the lower half of the honest members hear one value and the upper half another, and
// a little later the two in the middle hear the other one as well. It confirms to each half what that half has heard.

#include "mutants/consensus/bracha_liar.hpp"

namespace conclave {
namespace {

class ChangingOrigin final : public BrachaLiar {
 public:
  ChangingOrigin(const NoOptions&, const Deployment& deployment) : BrachaLiar(deployment) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* wanted = std::get_if<Request>(&input);
    if (!wanted) return;
    const auto middle = honest().begin() + static_cast<std::ptrdiff_t>(honest().size() / 2);
    confirm({honest().begin(), middle}, value(view, wanted->number, "one"), out);
    confirm({middle, honest().end()}, value(view, wanted->number, "other"), out);
    out.set_timer(timer(0, wanted->number), std::chrono::milliseconds(3));
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    const std::size_t middle = honest().size() / 2;
    tell<BrachaInitial>({honest()[middle - 1]}, value(view, key.id, "other"), out);
    tell<BrachaInitial>({honest()[middle]}, value(view, key.id, "one"), out);
  }

 private:
  static BrachaValue value(const View& view, std::uint64_t number, std::string_view content) {
    return {.origin = view.self, .number = number, .content = Digest::of(content)};
  }
  static void confirm(const std::vector<AgentId>& to, const BrachaValue& value, Outbox& out) {
    tell<BrachaInitial>(to, value, out);
    tell<BrachaEcho>(to, value, out);
    tell<BrachaReady>(to, value, out);
  }
};

const bool registered = BehaviourCatalog::add<ChangingOrigin>(
    {.name = "changing_origin", .family = "test", .summary = "says one value, and then another"});

}  // namespace
}  // namespace conclave
