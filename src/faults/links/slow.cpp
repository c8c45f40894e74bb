// Slow: every copy takes so much longer.

#include "core/component.hpp"
#include "core/faults/fault_options.hpp"
#include "core/link_rule.hpp"

namespace conclave {
namespace {

class Slow final : public EachCopy<Slow> {
 public:
  struct Options {
    Duration by{};
    static const ParamTable& params() {
      static const auto table = Params<Options>().require("by", &Options::by, "delay added to the latency");
      return table;
    }
  };
  Slow(const Options& options, const LinkContext&) : by_(options.by) {}

  void befall(const Envelope&, const Stream&, Fate& fate) const { fate.delay += by_; }

 private:
  const Duration by_;
};

const bool registered = LinkCatalog::add<Slow>({.name = "slow",
                                                .family = "any",
                                                .summary = "adds the same delay to every message",
                                                .example = "- { link: slow, by: 50ms }"});
const bool kSlowDeclared = declare_fault_options(LinkKind::kName, "slow", {.off_if = "by is 0s"});

}  // namespace
}  // namespace conclave
