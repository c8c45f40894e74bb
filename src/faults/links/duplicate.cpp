// Duplicate: a copy arrives more than once. The further ones follow one after the other, a time apart that is drawn
// uniformly from 0 to `within`, or exactly `gap`. A message that is lost is not duplicated.

#include <algorithm>
#include <optional>

#include "core/component.hpp"
#include "core/distribution.hpp"
#include "core/link_rule.hpp"

namespace conclave {
namespace {

class Duplicate final : public EachCopy<Duplicate> {
 public:
  struct Options {
    std::uint32_t copies = 1;
    Duration within = std::chrono::milliseconds(1);
    std::optional<Duration> gap;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("copies", &Options::copies, "number of extra copies of a message", {.least = 1, .most = kCopiesMax})
              .add("within", &Options::within, "maximum time between two copies")
              .add("gap", &Options::gap, "instead of `within`: exact time between two copies");
      return table;
    }
  };
  Duplicate(const Options& options, const LinkContext&)
      : copies_(options.copies), within_(options.within), gap_(options.gap) {}

  static void check(const Options& options, const LinkContext&, const Value& written, Diagnostics& diagnostics) {
    if (options.gap && options.within != Options{}.within)
      diagnostics.error(written.at, "this fault has both `within` and `gap`", "expected at most one of them");
  }

  bool doubles() const override { return true; }
  void befall(const Envelope&, const Stream& draws, Fate& fate) const {
    fate.copies = std::min(fate.copies + copies_, kCopiesMax);
    const auto gap = draw_below(draws.at(1), static_cast<std::uint64_t>(within_.count()));
    fate.gap = std::max(fate.gap, gap_.value_or(Duration(static_cast<std::int64_t>(gap))));
  }

 private:
  const std::uint32_t copies_;
  const Duration within_;
  const std::optional<Duration> gap_;
};

const bool registered = LinkCatalog::add<Duplicate>({.name = "duplicate",
                                                     .family = "any",
                                                     .summary = "messages arrive more than once",
                                                     .example = "- { link: duplicate, probability: 5% }"});

}  // namespace
}  // namespace conclave
