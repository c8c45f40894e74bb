// Slow: every copy takes so much longer.

#include "core/component.hpp"
#include "core/link_rule.hpp"

namespace conclave {
namespace {

class Slow final : public EachCopy<Slow> {
 public:
  struct Options {
    Duration by{};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().require("by", &Options::by, "delay added to the latency", {.least = Duration(1)});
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

}  // namespace
}  // namespace conclave
