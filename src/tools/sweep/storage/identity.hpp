// What the results of a sweep depend on, as hashes.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/value.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

/// Where results come from.
struct Provenance {
  std::string version;   ///< of Conclave
  std::string program;   ///< hash of the executable
  std::string scenario;  ///< the scenario's file, as the sweep file names it
  std::string content;   ///< hash of what the scenario says (not of its comments), of its input files, and of `set`
  std::string metrics;   ///< hash of what is kept of a run
  std::uint64_t first_seed = 0;

  /// Runs of one campaign can be compared with each other.
  std::string campaign() const;
};

/// The seed that the sweep or else its scenario states for the first repetition of points without a seed of their own.
std::optional<std::uint64_t> stated_first_seed(const Sweep& sweep, const Value& document);

/// The names and hashes of the files that the reader has recorded for a sweep, as far as they count by their bytes.
std::string file_hashes_of(std::vector<InputFile> files);

/// Provenance::content. `document` is the scenario with its includes as it is written, so that no change of a default
/// or of the loader separates a sweep file from its stored runs.
std::string content_hash(const Sweep& sweep, const Value& document, const std::string& file_hashes,
                         std::uint64_t first_seed);

Provenance provenance_of(const Sweep& sweep, const Value& document, const std::string& file_hashes,
                         std::uint64_t first_seed);

/// Provenance::content as plans of revision 1 computed it: from every text of the scenario and the sweep that is the
/// name of a file. It serves only to tell whether such a plan belongs to a sweep file.
std::string content_of_revision_1(const Sweep& sweep, const Value& document, std::uint64_t first_seed);

/// Names a run for good: the same point and seed of the same campaign have the same key on every machine.
std::string run_key(const Provenance& provenance, const Point& point, std::uint64_t seed);

/// Equal for runs that differ only in the metrics that are kept of them.
std::string results_key(Provenance provenance, const Point& point, std::uint64_t seed);

/// RunRecord::resolved of a run: `resolved` is the scenario as it runs, defaults and seed included, and `file_hashes`
/// are those of its input files.
std::string resolved_key(const Provenance& provenance, const Value& resolved, const std::string& file_hashes);

}  // namespace conclave
