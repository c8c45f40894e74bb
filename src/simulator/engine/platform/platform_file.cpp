#include "simulator/engine/platform/platform_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/text/join_text.hpp"
#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/import/xml.hpp"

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
    if (!missing_.empty()) {
      out_.notes.push_back(
          fmt::format("profiles are left out, for their files are not there: {}", join_text(missing_, ", ")));
    }
    if (links_connected_) {  // SimGrid aborts on such connections.
      out_.notes.push_back(
          "`trace_connect` is left out for links, which SimGrid refuses: give them a `bandwidth_file`, `latency_file` "
          "or "
          "`state_file`");
    }
    return std::move(out_);
  }

 private:
  static std::string value_of(pugi::xml_node element, const char* name) { return element.attribute(name).value(); }

  static void note(std::vector<std::string>& list, std::string_view name) {
    if (std::find(list.begin(), list.end(), name) == list.end()) list.emplace_back(name);
  }

  /// Returns false for an element that is left out.
  bool take_in(pugi::xml_node element) {
    const std::string_view name = name_of(element);
    if ((name == "trace" && lacks_file(element)) || (name == "trace_connect" && !connects(element))) return false;

    const std::string id = value_of(element, "id");
    if (name == "prop" && id == kWattages) out_.profiled.wattages = true;
    if (name == "cluster" && value_of(element, "sharing_policy") == "FATPIPE") out_.fatpipe_clusters.push_back(id);
    if (name == "link") out_.bandwidths[id] = value_of(element, "bandwidth");

    if (name == "prop" && name_of(element.parent()) == "config") {
      const bool kept = keep_(id);
      note(kept ? out_.settings : settings_, id);
      return kept;
    }

    take_profiles(element);
    return true;
  }

  bool exists(const std::string& file) {
    std::error_code failed;
    const bool found = std::filesystem::exists(folder_ / file, failed) || std::filesystem::exists(file, failed);
    if (found) out_.profile_files.push_back(file);
    return found;
  }

  /// True for a trace whose file is missing. The resource that it is connected to then keeps its initial value.
  bool lacks_file(pugi::xml_node element) {
    const std::string file = value_of(element, "file");
    if (file.empty() || exists(file)) return false;
    note(missing_, file);
    note(absent_, value_of(element, "id"));
    return true;
  }

  /// True if this `trace_connect` is passed on to SimGrid.
  bool connects(pugi::xml_node element) {
    if (std::find(absent_.begin(), absent_.end(), value_of(element, "trace")) != absent_.end()) return false;
    const std::string kind = value_of(element, "kind");
    const bool of_host = kind != "BANDWIDTH" && kind != "LATENCY" && kind != "LINK_AVAIL";
    out_.profiled.any = out_.profiled.any || of_host;
    links_connected_ = links_connected_ || !of_host;
    return of_host && keeps(kind == "HOST_AVAIL" ? "state_file" : "speed_file");
  }
  bool keeps(std::string_view profile) const {
    switch (profiles_) {
      case KeptProfiles::all: return true;
      case KeptProfiles::without_states: return profile != "state_file";
      case KeptProfiles::latencies_as_bandwidths: return profile == "latency_file";
    }
    return true;
  }

  /// Removes the profiles that are not for SimGrid, or whose files are missing.
  void take_profiles(pugi::xml_node element) {
    std::vector<pugi::xml_attribute> profiles;
    for (const pugi::xml_attribute attribute : element.attributes())
      if (std::ranges::count(kProfiles, std::string_view(attribute.name())) > 0) profiles.push_back(attribute);

    for (pugi::xml_attribute profile : profiles) {
      const std::string name = profile.name(), file = profile.value();
      const bool there = exists(file);
      if (!there) note(missing_, file);
      out_.profiled.any = out_.profiled.any || there;
      out_.profiled.latencies = out_.profiled.latencies || (there && name == "latency_file");

      if (!there || !keeps(name)) {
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
  bool links_connected_ = false;
  std::vector<std::string> settings_;
  std::vector<std::string> missing_;  ///< The profile files that do not exist.
  std::vector<std::string> absent_;   ///< The traces that need one of those files.
};

}  // namespace

PlatformText tidy_platform(std::string_view file, const std::filesystem::path& folder,
                           bool (*keep)(const std::string& setting), KeptProfiles profiles) {
  return Tidier(file, folder, keep, profiles).tidy();
}

}  // namespace conclave
