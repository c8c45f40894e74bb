// The settings with which a point of a sweep has run. They are stored with its first repetition.
//
// They are the platform, the network, the groups with their workloads and options, the faults, and every other stated
// key except `title` and `seed`. A point has no settings if that run is killed or crashes, or if version 0.11 or
// earlier did it. A value is `stated` by the scenario, `set`, a design or a parameter, and `default` if the derivation
// has kept its default.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

class PreparedRun;
struct Campaign;
struct Scenario;

inline constexpr std::string_view kStatedOrigin = "stated", kDerivedOrigin = "derived", kHeldOrigin = "held";

struct PointSetting {
  std::string path;
  std::string value;   ///< The value is empty if the option is not set.
  std::string origin;  ///< `stated`, `derived`, `held` or `default`

  /// Whether it is a group's stack, or an option of a protocol or layer. All other settings are the environment.
  bool is_of_stack() const;
};

struct PointSettings {
  std::vector<PointSetting> settings;
  std::uint32_t agents = 0;
  std::uint32_t agents_per_host_max = 0;
  /// The paths of the limits on batches that all requests of the run together would not reach.
  std::vector<std::string> unreachable{};

  /// The JSON of RunRecord::settings, which analysis/conclave_results.py reads too.
  std::string text() const;
  static PointSettings from_text(const std::string& text);
};

/// `scenario` is that of the point, and `run` was built from it.
PointSettings settings_of_point(const Campaign& campaign, std::size_t point, const Scenario& scenario,
                                const PreparedRun& run);

/// Adapts the settings of an equivalent run to a point, which may state a value that was a default there.
PointSettings with_origins_at(const Campaign& campaign, std::size_t point, PointSettings stored);

}  // namespace conclave
