#include "simulator/engine/platform/platform_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <sstream>

#include "core/text/join_text.hpp"
#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/import/xml.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

/// Attributes that name a file with values over time.
constexpr std::array<std::string_view, 5> kProfiles{"state_file", "availability_file", "speed_file", "bandwidth_file",
                                                    "latency_file"};

class Tidier {
 public:
  Tidier(std::string_view file, const std::filesystem::path& folder, bool (*keep)(const std::string&),
         KeptProfiles profiles)
      : document_(decode_xml(file, TextForm::verbatim)), folder_(folder), keep_(keep), profiles_(profiles) {}

  PlatformText tidy() {
    std::vector<pugi::xml_node> unwanted;
    for (const pugi::xml_node element : document_.elements())
      if (!take_in(element)) unwanted.push_back(element);
    // In reverse order, an element is removed before the one that contains it.
    for (auto element = unwanted.rbegin(); element != unwanted.rend(); ++element)
      element->parent().remove_child(*element);

    if (pugi::xml_node declaration = document_.top().first_child(); declaration.type() == pugi::node_declaration)
      declaration.remove_attribute("encoding");
    out_.text = document_.write_in_same_lines();

    if (!settings_.empty()) {
      out_.notes.push_back(fmt::format("settings of the platform file that are not about its machines are left out: {}",
                                       join_text(settings_, ", ")));
    }
    return std::move(out_);
  }

 private:
  static std::string value_of(pugi::xml_node element, const char* name) { return element.attribute(name).value(); }

  /// SimGrid would run out of memory, or overflow the stack of its parser.
  void check_limits(pugi::xml_node element) const {
    constexpr int kDepthMax = 100;
    int depth = 0;
    for (pugi::xml_node outer = element.parent(); outer.parent(); outer = outer.parent()) depth++;
    if (depth > kDepthMax) document_.fail(element, fmt::format("elements are nested more than {} deep", kDepthMax));

    if (!element.attribute("radical")) return;
    std::istringstream ranges(value_of(element, "radical"));
    double hosts = 0;
    for (std::string range; std::getline(ranges, range, ',');) {
      const std::string last = range.substr(range.find('-') + 1);  // A single number is its own last one.
      hosts += std::abs(std::strtod(last.c_str(), nullptr) - std::strtod(range.c_str(), nullptr)) + 1;
    }
    if (hosts > kHostsMax)
      document_.fail(element, fmt::format("`radical` names {:.0f} hosts; expected at most {}", hosts, kHostsMax));
  }

  /// Returns false for an element that is left out.
  bool take_in(pugi::xml_node element) {
    check_limits(element);
    const std::string_view name = name_of(element);
    if (name == "trace_connect" && !connects(element)) return false;
    if (name == "trace" && !value_of(element, "file").empty()) take_profile_file(element, value_of(element, "file"));

    const std::string id = value_of(element, "id");
    if (name == "prop" && id == kWattages) out_.profiled.wattages = true;
    if (name == "cluster" && value_of(element, "sharing_policy") == "FATPIPE") out_.fatpipe_clusters.push_back(id);
    if (name == "link") out_.bandwidths[id] = value_of(element, "bandwidth");
    if (name == "route" && value_of(element, "src") == value_of(element, "dst"))
      out_.routed_to_themselves.insert(value_of(element, "src"));
    if (name == "cluster" && (element.attribute("loopback_bw") || element.attribute("loopback_lat")))
      out_.looped_clusters.insert(id);
    if (name == "zone" || name == "AS") out_.has_coordinates |= value_of(element, "routing") == "Vivaldi";

    if (name == "prop" && name_of(element.parent()) == "config") {
      const bool kept = keep_(id);
      std::vector<std::string>& settings = kept ? out_.settings : settings_;
      if (seen_settings_.insert(id).second) settings.push_back(id);
      if (kept) out_.setting_values[id] = value_of(element, "value");
      return kept;
    }

    take_profiles(element);
    return true;
  }

  void take_profile_file(pugi::xml_node element, const std::string& file) {
    std::error_code failed;
    if (!std::filesystem::exists(folder_ / file, failed) && !std::filesystem::exists(file, failed))
      document_.fail(element,
                     fmt::format("the profile `{}` does not exist; expected it beside the platform file", file));
    out_.profile_files.push_back(file);
  }

  /// True if this `trace_connect` is passed on to SimGrid, which would abort on one for a link.
  bool connects(pugi::xml_node element) {
    const std::string kind = value_of(element, "kind");
    if (kind == "BANDWIDTH" || kind == "LATENCY" || kind == "LINK_AVAIL")
      document_.fail(element, fmt::format("SimGrid cannot apply `trace_connect` to the link `{}`; expected a "
                                          "`bandwidth_file`, `latency_file` or `state_file` of that link",
                                          value_of(element, "element")));

    out_.profiled.any = true;
    return keeps(kind == "HOST_AVAIL" ? "state_file" : "speed_file");
  }
  bool keeps(std::string_view profile) const {
    switch (profiles_) {
      case KeptProfiles::all: return true;
      case KeptProfiles::without_states: return profile != "state_file";
      case KeptProfiles::latencies_as_bandwidths: return profile == "latency_file";
    }
    return true;
  }

  /// Removes the profiles that are not for SimGrid.
  void take_profiles(pugi::xml_node element) {
    std::vector<pugi::xml_attribute> profiles;
    for (const pugi::xml_attribute attribute : element.attributes())
      if (std::ranges::count(kProfiles, std::string_view(attribute.name())) > 0) profiles.push_back(attribute);

    for (pugi::xml_attribute profile : profiles) {
      const std::string name = profile.name(), file = profile.value();
      if (file.empty()) continue;  // For SimGrid, that is no profile.
      take_profile_file(element, file);
      out_.profiled.any = true;
      out_.profiled.latencies = out_.profiled.latencies || name == "latency_file";

      if (!keeps(name)) {
        element.remove_attribute(profile);
      } else if (profiles_ == KeptProfiles::latencies_as_bandwidths) {
        profile.set_name("bandwidth_file");
      }
    }
  }

  XmlDocument document_;
  const std::filesystem::path& folder_;
  bool (*keep_)(const std::string&);
  const KeptProfiles profiles_;
  PlatformText out_;
  std::vector<std::string> settings_;
  std::set<std::string> seen_settings_;
};

}  // namespace

PlatformText tidy_platform(std::string_view file, const std::filesystem::path& folder,
                           bool (*keep)(const std::string& setting), KeptProfiles profiles) {
  return Tidier(file, folder, keep, profiles).tidy();
}

}  // namespace conclave
