// Jitter: each copy takes longer by a time drawn for it alone, so copies can overtake each other.
//
// `cap` bounds every draw: a longer one is cut to it. It keeps the run's memory bounded, and it is far out in the tail
// unless the scenario moves it.

#include "core/component.hpp"
#include "core/faults/fault_options.hpp"
#include "core/link_rule.hpp"
#include "core/options/delay_distribution.hpp"
#include "core/plain_rule.hpp"

namespace conclave {
namespace {

class Jitter final : public EachCopy<Jitter>, public PlainRule {
 public:
  using Options = DelayOptions;

  Jitter(const Options& options, const LinkContext&) : delay_(options) {}

  static void check(const Options& options, const LinkContext&, const Value& written, Diagnostics& diagnostics) {
    options.check(written, diagnostics);
  }

  std::optional<PlainFate> plainly() const override {
    const std::optional<Duration> most = delay_.uniform_up_to();
    if (!most) return std::nullopt;
    return PlainFate{.delay_most = *most};
  }
  void befall(const Envelope&, const Stream& draws, Fate& fate) const { fate.delay += delay_.sample(draws); }

 private:
  const DelayDistribution delay_;
};

const bool registered = LinkCatalog::add<Jitter>({.name = "jitter",
                                                  .family = "any",
                                                  .summary = "adds a random delay to each message",
                                                  .example = "- { link: jitter, mean: 2ms }"});
const bool kJitterDeclared = declare_fault_options(LinkKind::kName, "jitter", {.off_if = "mean is 0s"});

}  // namespace
}  // namespace conclave
