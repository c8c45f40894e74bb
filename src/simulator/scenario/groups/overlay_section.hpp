// `overlay` of a group: its keys, and the part of the loader that builds the graphs.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/params.hpp"
#include "core/random.hpp"
#include "simulator/scenario/groups/places.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

struct Draft;

/// The most edges of one overlay. Building that many takes about 1 GiB.
inline constexpr std::uint64_t kOverlayEdgesMax = 32'000'000;

struct RandomRegularSection {
  std::uint32_t degree = 0;
  static const ParamTable& params();
};

struct KOutSection {
  std::uint32_t k = 0;
  static const ParamTable& params();
};

struct SmallWorldSection {
  std::uint32_t degree = 0;
  Probability rewire = Probability::of(0.1);
  static const ParamTable& params();
};

struct ScaleFreeSection {
  std::uint32_t links = 0;
  static const ParamTable& params();
};

/// Exactly one of the members other than `seed`, `columns` and `where` is set.
struct OverlaySection {
  std::optional<RandomRegularSection> random_regular;
  std::optional<KOutSection> k_out;
  std::optional<SmallWorldSection> small_world;
  std::optional<ScaleFreeSection> scale_free;
  std::optional<Magnitude> within;
  std::optional<std::string> file;
  std::optional<GraphColumnsSection> columns;
  RowFilter where;
  std::optional<std::string> join;
  std::optional<std::uint64_t> seed;
  Value written;  ///< the section as it was written, for the positions of errors; null if the keys are malformed
  static const ParamTable& params();
};

/// Builds the overlays and adds them to the roster, which it requires.
void read_overlays(Draft& draft);

template <>
struct ParamType<std::shared_ptr<const OverlaySection>> {
  static std::string name() { return "section"; }
  static std::string schema() { return OverlaySection::params().schema(); }
  static std::optional<std::shared_ptr<const OverlaySection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const OverlaySection>& overlay) {
    return overlay ? OverlaySection::params().write(overlay.get()) : Value();
  }
};

template <>
struct SectionOf<std::shared_ptr<const OverlaySection>> : SectionOf<OverlaySection> {};

}  // namespace conclave
