// Bandwidth: the access links of some agents carry no more than `limit`, in each direction. A message that begins to
// leave while the limit holds is serialised at that rate to its end; one that has arrived passes the receiver's link at
// that rate, after those before it.

#include "core/component.hpp"
#include "core/link_rule.hpp"
#include "core/setting_scope.hpp"

namespace conclave {
namespace {

/// As the engine's: a slower link's bytes would take longer than simulations last.
constexpr Bandwidth kLeast{1000};

/// The links of a platform file are not known when the scenario is loaded.
bool limits_a_link(const SettingScope& scope) {
  const auto rate_of = [](const Value& value) {
    Diagnostics already_checked;
    return ParamType<Bandwidth>::read(value, already_checked).value_or(Bandwidth{});
  };
  const Value& platform = scope.values("platform").front()->entries.front().value;
  if (!platform.is_map() || !platform.find("bandwidth")) return true;
  for (const Value* group : scope.groups()) {
    for (const std::string_view direction : {"upload", "download"}) {
      const Value* rate = nullptr;
      for (const Value* link : {group->find("access_link"), &platform})
        for (const std::string_view key : {direction, std::string_view("bandwidth")})
          if (link && !rate) rate = link->find(key);
      if (rate_of(*scope.values("limit").front()) < rate_of(*rate)) return true;
    }
  }
  return false;
}

class BandwidthCut final : public EachCopy<BandwidthCut> {
 public:
  struct Options {
    Bandwidth limit{};
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("limit", &Options::limit, "bandwidth of each access link, in each direction", {.least = kLeast})
              .only_if("it is below the bandwidth of the access links", limits_a_link);
      return table;
    }
  };
  BandwidthCut(const Options& options, const LinkContext&) : limit_(options.limit) {}

  std::optional<Bandwidth> bandwidth() const override { return limit_; }
  void befall(const Envelope&, const Stream&, Fate&) const {}

 private:
  const Bandwidth limit_;
};

const bool registered =
    LinkCatalog::add<BandwidthCut>({.name = "bandwidth",
                                    .family = "any",
                                    .summary = "limits the bandwidth of agents' access links",
                                    .example = "- { link: bandwidth, agents: \"replica[0]\", limit: 1Mbps }"});

}  // namespace
}  // namespace conclave
