#include "simulator/engine/platform/plain_platform.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 14> kPlainElements{"?xml", "!DOCTYPE", "platform",  "zone",   "AS",
                                                          "host", "router",   "cluster",   "link",   "link_ctn",
                                                          "prop", "route",    "zoneRoute", "ASroute"};
/// Parts of the attributes that make a plain element use a profile, a plugin or a special kind of zone.
constexpr std::array<std::string_view, 7> kStatefulWords{"_file",   kWattages, "topology", "coordinates",
                                                         "Vivaldi", "Wifi",    "WIFI"};

/// Takes a tag without its `<`, and the text that follows it.
bool is_plain_tag(std::string_view tag) {
  if (tag.starts_with('/')) return true;
  const std::string_view name = tag.substr(0, tag.find_first_of(" \t\r\n/>"));
  const auto is_in_tag = [tag](std::string_view word) { return tag.find(word) != std::string_view::npos; };
  return std::ranges::find(kPlainElements, name) != kPlainElements.end() &&
         std::ranges::none_of(kStatefulWords, is_in_tag);
}

}  // namespace

bool is_plain_platform(const PlatformFile& platform) {
  if (platform.graph) return true;
  if (platform.path.extension() != ".xml") return false;

  const InputFile file = read_input(platform.path, InputKind::external);
  const std::string_view text = *file.text;
  for (std::size_t at = text.find('<'); at != std::string_view::npos;) {
    const bool is_comment = text.substr(at).starts_with("<!--");
    const std::size_t next = text.find('<', is_comment ? text.find("-->", at) : at + 1);
    if (!is_comment && !is_plain_tag(text.substr(at + 1, next - at - 1))) return false;
    at = next;
  }
  return true;
}

}  // namespace conclave
