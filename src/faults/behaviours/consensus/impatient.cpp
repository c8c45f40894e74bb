// Impatient: its clock runs fast, so its timeouts fire long before those of others. It asks for a new view, a new
// round, a new leader again and again, each time by the book.

#include <algorithm>

#include "core/behaviour.hpp"

namespace conclave {
namespace {

class Impatient final : public Behaviour {
 public:
  struct Options : WindowOptions {
    std::uint32_t factor = 10;
    static const ParamTable& params() {
      static const auto table = window_params<Options>().add("factor", &Options::factor, "divisor of all its timeouts",
                                                             {.least = 2, .most = 1'000'000});
      return table;
    }
  };
  Impatient(const Options& options, const Deployment& deployment)
      : Behaviour("impatient", deployment, options.window()), factor_(options.factor) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* timer = std::get_if<SetTimer>(&wanted);
    if (!timer || !acts(view)) return out.put(wanted);
    inject(out, "hurried");
    SetTimer sooner = *timer;
    sooner.after = std::max(timer->after / factor_, Duration(1));
    if (sooner.after_sent) *sooner.after_sent /= factor_;
    out.put(sooner);
  }

 private:
  const std::int64_t factor_;
};

const bool registered = BehaviourCatalog::add<Impatient>(
    {.name = "impatient",
     .family = "consensus",
     .summary = "times out long before the others do",
     .about = "Every timer of its protocol fires `factor` times sooner, so it asks for a view change soon after "
              "entering each view. Up to f such replicas must not be able to depose a correct leader.",
     .example = "- { behaviour: impatient, agents: \"replica[2]\", factor: 20 }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
