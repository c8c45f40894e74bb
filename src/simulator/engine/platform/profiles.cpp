#include "simulator/engine/platform/profiles.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <simgrid/s4u.hpp>
#include <sstream>

#include "core/work/derived_end.hpp"
#include "simulator/engine/platform/probe.hpp"
#include "simulator/engine/platform/simgrid_engine.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

// The child process writes one line for each change: its kind, the time in ns, the new value, and the resource's name.
constexpr std::string_view kHost = "host", kLink = "link", kRate = "rate", kLatency = "latency", kSpeed = "speed";

/// Subscribes to hosts or links going off and on. The signal has different names in SimGrid 3 and 4.
template <class Thing>
void on_switched(const std::function<void(const Thing&)>& call) {
  if constexpr (requires { Thing::on_onoff_cb(call); }) {
    Thing::on_onoff_cb(call);
  } else {
    Thing::on_state_change_cb(call);
  }
}

class Player {
 public:
  Player(int out, Duration until) : out_(out), until_(until) {}

  void play(const PlatformFile& platform) {
    on_switched<sg::Host>([this](const sg::Host& host) { note(kHost, host.is_on(), host.get_name()); });
    on_switched<sg::Link>([this](const sg::Link& link) { note(kLink, link.is_on(), link.get_name()); });
    sg::Link::on_bandwidth_change_cb([this](const sg::Link& link) { note_change(kRate, link); });
    sg::Host::on_speed_change_cb([this](const sg::Host& host) {
      double& lowest = speeds_.try_emplace(host.get_name(), 1.0).first->second;
      lowest = std::min(lowest, host.get_available_speed());
    });

    play(platform, KeptProfiles::all, [](const sg::Link& link) { return link.get_bandwidth(); });
    for (const auto& [host, lowest] : speeds_) text_ += fmt::format("{} 0 {} {}\n", kSpeed, lowest, host);
    flush();
  }

  /// SimGrid signals changes of bandwidth but not of latency, so this loads the latency profiles as bandwidth profiles.
  void play_latencies(const PlatformFile& platform) {
    sg::Link::on_bandwidth_change_cb([this](const sg::Link& link) { note_change(kLatency, link); });
    play(platform, KeptProfiles::latencies_as_bandwidths, [](const sg::Link& link) { return link.get_latency(); });
    flush();
  }

 private:
  /// `begins_with` reads a link's initial value. It is not used for a link whose profile changes it at time 0, which
  /// happens while the platform loads.
  void play(const PlatformFile& platform, KeptProfiles profiles, double (*begins_with)(const sg::Link&)) {
    const std::unique_ptr<sg::Engine> engine = make_engine(kOnlyCritical);
    build_platform(*engine, platform, profiles);
    for (const sg::Link* link : engine->get_all_links()) untold_.try_emplace(link, begins_with(*link));
    engine->run_until(seconds(until_));
  }

  [[noreturn]] void refuse_more_changes() const {
    const std::string_view advice = until_ == kNoStopAt
                                        ? "; a profile that repeats needs an end, so give the scenario a `stop_at`"
                                        : " until `stop_at`";
    throw PlatformError(
        fmt::format("its profiles change hosts and links more than {} times{}", kProfileChangesMax, advice));
  }

  void note(std::string_view what, double value, const std::string& whose) {
    if (++changes_ > kProfileChangesMax) refuse_more_changes();
    text_ += fmt::format("{} {} {} {}\n", what, std::llround(sg::Engine::get_clock() * 1e9), value, whose);
    if (text_.size() > kBufferMax) flush();
  }

  /// Writes a change of the link, preceded by its initial value the first time. For kLatency, the bandwidth holds a
  /// latency.
  void note_change(std::string_view what, const sg::Link& link) {
    std::optional<double>& first = untold_[&link];
    if (first) text_ += fmt::format("{} 0 {} {}\n", what, *first, link.get_name());
    first.reset();
    note(what, link.get_bandwidth(), link.get_name());
  }

  void flush() {
    std::string_view rest = text_;
    for (ssize_t written; !rest.empty() && (written = write(out_, rest.data(), rest.size())) > 0;)
      rest.remove_prefix(static_cast<std::size_t>(written));
    if (!rest.empty()) throw PlatformError("no memory for what its profiles do");
    text_.clear();
  }

  static constexpr std::size_t kBufferMax = 1 << 16;
  const int out_;
  const Duration until_;
  std::string text_;
  std::size_t changes_ = 0;
  std::map<const sg::Link*, std::optional<double>> untold_;  ///< initial values that are not written yet
  std::map<std::string, double> speeds_;  ///< The lowest share of the full speed, for each host whose speed changes.
};

std::string read_back(int memory) {
  std::string text;
  char buffer[1 << 16];
  lseek(memory, 0, SEEK_SET);
  for (ssize_t got; (got = read(memory, buffer, sizeof buffer)) > 0;)
    text.append(buffer, static_cast<std::size_t>(got));
  return text;
}

Profiles read_changes(const std::string& text) {
  Profiles profiles;
  // The index of the open outage of each kind and name.
  std::map<std::pair<std::string, std::string>, std::size_t> off;
  std::istringstream lines(text);
  std::string what, whose;
  std::int64_t ns = 0;
  double value = 0;

  while (lines >> what >> ns >> value && lines.get() && std::getline(lines, whose)) {
    if (what == kSpeed) {
      profiles.lowest_speeds[whose] = value;
      continue;
    }
    if (what == kRate || what == kLatency) {
      auto& changes = what == kRate ? profiles.rates : profiles.latencies;
      changes[whose].push_back({Time(Duration(ns)), value});
      continue;
    }

    const auto outage = off.find({what, whose});
    if (value == 0 && outage == off.end()) {
      off[{what, whose}] = profiles.outages.size();
      OutageSection section{.at = Duration(ns)};
      auto& resource = what == kHost ? section.host : section.link;
      resource = whose;
      profiles.outages.push_back(std::move(section));
    } else if (value != 0 && outage != off.end()) {
      profiles.outages[outage->second].until = Duration(ns);
      off.erase(outage);
    }
  }
  return profiles;
}

}  // namespace

Profiles play_profiles(const PlatformFile& platform, Duration until) {
  const ProfileKinds kinds = profiles_of(platform);
  if (!kinds.any) return {};

  const int memory = memfd_create("profiles", MFD_CLOEXEC);
  if (memory < 0) throw PlatformError("no memory to play the profiles of the platform file in");
  try {
    probe_in_child([&] { Player(memory, until).play(platform); });
    if (kinds.latencies) probe_in_child([&] { Player(memory, until).play_latencies(platform); });
  } catch (...) {
    close(memory);
    throw;
  }

  const std::string text = read_back(memory);
  close(memory);
  return read_changes(text);
}

}  // namespace conclave
