#include "simulator/scenario/groups/access_link.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

/// True if a group's link replaces this key of this kind of platform.
bool replaces_platform_key(const AccessLinkSection& link, const std::string& kind, const std::string& key) {
  if (key == "upload") return link.from_host().has_value();
  if (key == "download") return link.to_host().has_value();
  if (key == "bandwidth") return link.from_host() && link.to_host();
  // a graph's latency is that of its edges
  const bool access_latency = key == "spread" || (key == "latency" && kind != "graph");
  return access_latency && link.latency;
}

}  // namespace

const ParamTable& AccessLinkSection::params() {
  const Limits<std::optional<Bandwidth>> usable{.least = Bandwidth{8}};
  static const auto table =
      Params<AccessLinkSection>()
          .add("bandwidth", &AccessLinkSection::bandwidth, "bandwidth in each direction", usable)
          .only_if("upload is not given or download is not given")
          .add("upload", &AccessLinkSection::upload, "bandwidth from the host; replaces `bandwidth`", usable)
          .add("download", &AccessLinkSection::download, "bandwidth towards the host; replaces `bandwidth`", usable)
          .add("latency", &AccessLinkSection::latency, "latency in each direction");
  return table;
}

std::optional<std::shared_ptr<const AccessLinkSection>> ParamType<std::shared_ptr<const AccessLinkSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  if (!value.is_map()) {
    params_detail::wrong_type(value, "a map of options, such as `{ upload: 20Mbps, download: 100Mbps }`", diagnostics);
    return std::nullopt;
  }
  AccessLinkSection link;
  AccessLinkSection::params().read(value, &link, diagnostics);
  return std::make_shared<const AccessLinkSection>(link);
}

Value ParamType<std::shared_ptr<const AccessLinkSection>>::write(const std::shared_ptr<const AccessLinkSection>& link) {
  return link ? AccessLinkSection::params().write(link.get()) : Value();
}

void check_access_link(const GroupSection& group, const Value& entry, Draft& draft) {
  if (!group.access_link || !draft.section.platform.file) return;
  draft.diagnostics.error(place_of(entry, "access_link"),
                          "`access_link` on a platform file, which defines its own links",
                          "expected one of the platforms star, regions, cluster and graph; or choose links of the "
                          "file with `hosts`");
}

void note_replaced_platform_keys(Draft& draft) {
  const Value::Entry& platform = draft.document.find("platform")->entries.front();
  const ParamTable* table =
      std::ranges::find(PlatformSection::params().params(), platform.key, &ParamTable::Param::name)->section;
  if (!table) return;

  for (const ParamTable::Param& param : table->params()) {
    const Value* written = platform.value.find(param.name);
    if (!written || params_detail::inline_text(*written) == param.default_value) continue;

    const bool is_speed = param.name == "speed";
    const auto replaces = [&](const GroupSection& group) {
      if (is_speed) return group.host_speed != nullptr;
      return group.access_link && replaces_platform_key(*group.access_link, platform.key, param.name);
    };
    if (!std::ranges::all_of(draft.scenario.groups, replaces)) continue;

    const std::string path = fmt::format("platform.{}.{}", platform.key, param.name);
    draft.diagnostics.note(kNoEffect,
                           fmt::format("`{}` has no effect: the `{}` of every group replaces it", path,
                                       is_speed ? "host_speed" : "access_link"),
                           {{"option", path}});
  }
}

}  // namespace conclave
