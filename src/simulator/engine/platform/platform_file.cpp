#include "simulator/engine/platform/platform_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/text/join_text.hpp"
#include "simulator/engine/platform/host_meter.hpp"

namespace conclave {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kBlank = " \t\r\n";

/// Attributes that name a file with values over time.
constexpr std::array<std::string_view, 5> kProfiles{"state_file", "availability_file", "speed_file", "bandwidth_file",
                                                    "latency_file"};

class Tidier {
 public:
  Tidier(std::string_view file, const std::filesystem::path& folder, bool (*keep)(const std::string&),
         KeptProfiles profiles)
      : rest_(file), folder_(folder), keep_(keep), profiles_(profiles) {}

  PlatformText tidy() {
    if (rest_.starts_with(kByteOrderMark)) rest_.remove_prefix(kByteOrderMark.size());
    while (!rest_.empty()) {
      if (rest_.starts_with("<!--")) {
        leave_out(take_through("-->"));
      } else if (rest_.front() == '<') {
        take_in(take_tag());
      } else {
        out_.text += take(std::min(rest_.find('<'), rest_.size()));
      }
    }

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
  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view take_through(std::string_view end) {
    const std::size_t at = rest_.find(end);
    return take(at == std::string_view::npos ? rest_.size() : at + end.size());
  }
  /// Takes the text up to the first `>` outside a quoted value.
  std::string_view take_tag() {
    char quote = 0;
    for (std::size_t i = 0; i < rest_.size(); i++) {
      const char c = rest_[i];
      if (quote) {
        if (c == quote) quote = 0;
      } else if (c == '"' || c == '\'') {
        quote = c;
      } else if (c == '>') {
        return take(i + 1);
      }
    }
    return take(rest_.size());
  }

  void leave_out(std::string_view text) { out_.text.append(std::count(text.begin(), text.end(), '\n'), '\n'); }

  static void note(std::vector<std::string>& list, std::string_view name) {
    if (std::find(list.begin(), list.end(), name) == list.end()) list.emplace_back(name);
  }

  void take_in(std::string_view tag) {
    const std::string_view name = tag.substr(1, tag.find_first_of(" \t\r\n/>", 1) - 1);
    const bool closed = tag.ends_with("/>");
    if ((name == "trace" && lacks_file(tag)) || (name == "trace_connect" && !connects(tag))) {
      leave_out(tag);
      if (!closed) leave_out(take_through(fmt::format("</{}>", name)));
      return;
    }

    if (name == "prop" && value_of(tag, "id") == kWattages) out_.profiled.wattages = true;
    if (name == "cluster" && value_of(tag, "sharing_policy") == "FATPIPE")
      out_.fatpipe_clusters.push_back(value_of(tag, "id"));
    if (name == "link") out_.bandwidths[value_of(tag, "id")] = value_of(tag, "bandwidth");

    if (name == "config") in_config_ = !closed;
    if (tag.starts_with("</config")) in_config_ = false;
    if (in_config_ && name == "prop") {
      const std::string setting = value_of(tag, "id");
      if (!keep_(setting)) {
        note(settings_, setting);
        leave_out(tag);
        if (!closed) leave_out(take_through("</prop>"));
        return;
      }
      note(out_.settings, setting);
    }

    take_profiles(tag);
  }

  bool exists(const std::string& file) {
    std::error_code failed;
    const bool found = std::filesystem::exists(folder_ / file, failed) || std::filesystem::exists(file, failed);
    if (found) out_.profile_files.push_back(file);
    return found;
  }

  /// True for a trace whose file is missing. The resource that it is connected to then keeps its initial value.
  bool lacks_file(std::string_view tag) {
    const std::string file = value_of(tag, "file");
    if (file.empty() || exists(file)) return false;
    note(missing_, file);
    note(absent_, value_of(tag, "id"));
    return true;
  }

  /// True if this `trace_connect` is passed on to SimGrid.
  bool connects(std::string_view tag) {
    if (std::find(absent_.begin(), absent_.end(), value_of(tag, "trace")) != absent_.end()) return false;
    const std::string kind = value_of(tag, "kind");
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

  struct Attribute {
    std::size_t begin;
    std::string_view name;
    std::string_view value;
    std::size_t end;
  };
  /// The attribute that begins at or after a place in a tag; its name is empty if there is none.
  static Attribute next_attribute(std::string_view tag, std::size_t from) {
    const Attribute none{tag.size(), {}, {}, tag.size()};
    const std::size_t begin = tag.find_first_not_of(kBlank, from);
    const std::size_t equals = tag.find('=', from);
    if (begin == std::string_view::npos || equals == std::string_view::npos || equals < begin) return none;

    const std::size_t open = tag.find_first_not_of(kBlank, equals + 1);
    if (open == std::string_view::npos || (tag[open] != '"' && tag[open] != '\'')) return none;
    const std::size_t close = tag.find(tag[open], open + 1);
    if (close == std::string_view::npos) return none;

    std::string_view name = tag.substr(begin, equals - begin);
    name = name.substr(0, name.find_first_of(kBlank));
    return {begin, name, tag.substr(open + 1, close - open - 1), close + 1};
  }
  static std::size_t first_attribute(std::string_view tag) { return std::min(tag.find_first_of(kBlank), tag.size()); }

  static std::string value_of(std::string_view tag, std::string_view name) {
    for (std::size_t at = first_attribute(tag); at < tag.size();) {
      const Attribute attribute = next_attribute(tag, at);
      if (attribute.name == name) return std::string(attribute.value);
      at = attribute.end;
    }
    return {};
  }

  /// Copies the tag without the profiles that are not for SimGrid, or whose files are missing.
  void take_profiles(std::string_view tag) {
    std::size_t copied = 0;
    for (std::size_t at = first_attribute(tag); at < tag.size();) {
      const Attribute attribute = next_attribute(tag, at);
      at = attribute.end;
      if (std::find(kProfiles.begin(), kProfiles.end(), attribute.name) == kProfiles.end()) continue;

      const std::string file(attribute.value);
      const bool there = exists(file);
      if (!there) note(missing_, file);
      out_.profiled.any = out_.profiled.any || there;
      out_.profiled.latencies = out_.profiled.latencies || (there && attribute.name == "latency_file");

      const bool kept = there && keeps(attribute.name);
      if (kept && profiles_ != KeptProfiles::latencies_as_bandwidths) continue;
      out_.text += tag.substr(copied, attribute.begin - copied);
      if (kept) out_.text += "bandwidth_file";
      copied = kept ? attribute.begin + attribute.name.size() : attribute.end;
      leave_out(tag.substr(attribute.begin, copied - attribute.begin));
    }
    out_.text += tag.substr(copied);
  }

  std::string_view rest_;
  const std::filesystem::path& folder_;
  bool (*keep_)(const std::string&);
  const KeptProfiles profiles_;
  PlatformText out_;
  bool in_config_ = false;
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
