// Reorder: a copy is held back for a time drawn uniformly from 0 to `spread`, so that later ones overtake it. Two
// copies sent at the same instant change places with probability 1/2.

#include "core/component.hpp"
#include "core/distribution.hpp"
#include "core/faults/fault_options.hpp"
#include "core/link_rule.hpp"
#include "core/plain_rule.hpp"

namespace conclave {
namespace {

class Reorder final : public EachCopy<Reorder>, public PlainRule {
 public:
  struct Options {
    Duration spread{};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().require("spread", &Options::spread, "maximum delay of an affected message");
      return table;
    }
  };
  Reorder(const Options& options, const LinkContext&) : spread_(options.spread) {}

  std::optional<PlainFate> plainly() const override { return PlainFate{.delay_most = spread_}; }
  void befall(const Envelope&, const Stream& draws, Fate& fate) const {
    fate.delay +=
        Duration(static_cast<std::int64_t>(draw_below(draws.at(1), static_cast<std::uint64_t>(spread_.count()))));
  }

 private:
  const Duration spread_;
};

const bool registered = LinkCatalog::add<Reorder>({.name = "reorder",
                                                   .family = "any",
                                                   .summary = "delays some messages, so that others overtake them",
                                                   .example = "- { link: reorder, probability: 10%, spread: 20ms }"});
const bool kReorderDeclared = declare_fault_options(LinkKind::kName, "reorder", {.off_if = "spread is 0s"});

}  // namespace
}  // namespace conclave
