#include "simulator/engine/platform/plain_platform.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/xml.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 12> kPlainElements{
    "platform", "zone", "AS", "host", "router", "cluster", "link", "link_ctn", "prop", "route", "zoneRoute", "ASroute"};
/// Parts of the attributes that make a plain element use a profile, a plugin or a special kind of zone.
constexpr std::array<std::string_view, 7> kStatefulWords{"_file",   kWattages, "topology", "coordinates",
                                                         "Vivaldi", "Wifi",    "WIFI"};

bool has_stateful_word(std::string_view text) {
  return std::ranges::any_of(kStatefulWords, [text](std::string_view word) { return text.find(word) != text.npos; });
}

bool is_plain_element(pugi::xml_node element) {
  for (const pugi::xml_attribute attribute : element.attributes())
    if (has_stateful_word(attribute.name()) || has_stateful_word(attribute.value())) return false;
  return std::ranges::count(kPlainElements, name_of(element)) > 0;
}

}  // namespace

bool is_plain_platform(const PlatformFile& platform) {
  if (platform.graph) return true;
  if (platform.path.extension() != ".xml") return false;

  return is_plain_platform_xml(*read_input(platform.path, InputKind::external).text);
}

bool is_plain_platform_xml(std::string_view bytes) {
  const CachedReading cached;
  return parse_once(ParseKey("is a plain platform", bytes), [bytes] {
    const XmlDocument document(decode_xml(bytes, TextForm::verbatim));
    return std::ranges::all_of(document.elements(), is_plain_element);
  });
}

}  // namespace conclave
