#include "simulator/run/results/files/divergence_watch.hpp"

#include <bit>
#include <optional>

namespace conclave {

namespace {

std::filesystem::path prefix_hashes_file(const std::filesystem::path& run) {
  return run.string() + ".hashes";
}

/// Returns nothing at the present end of the file, which may grow later.
std::optional<Hash128> next_prefix_hash(std::ifstream& file) {
  Hash128 hash;
  file.clear();
  if (!file.read(reinterpret_cast<char*>(&hash), sizeof hash)) return std::nullopt;
  return hash;
}

}  // namespace

/// Both files are opened now, because the guard of applications can forbid that during the run.
DivergenceWatch::DivergenceWatch(const std::filesystem::path& own_run, const std::filesystem::path& other_run)
    : own_file_(prefix_hashes_file(own_run), std::ios::binary | std::ios::app) {
  const std::ofstream created(prefix_hashes_file(other_run), std::ios::binary | std::ios::app);
  other_file_.open(prefix_hashes_file(other_run), std::ios::binary);
}

bool DivergenceWatch::look(const Ladder& ladder) {
  while (compared_ < own_hashes_.size()) {
    const std::optional<Hash128> other = next_prefix_hash(other_file_);
    if (!other) break;
    if (*other != own_hashes_[compared_++]) return true;
  }

  // The ladder's stride is a power of two, so its last rung covers exactly these events.
  if (std::has_single_bit(ladder.events)) {
    own_hashes_.push_back(ladder.rungs.back());
    own_file_.write(reinterpret_cast<const char*>(&own_hashes_.back()), sizeof(Hash128)).flush();
  }
  return false;
}

bool DivergenceWatch::may_have_reported(const std::filesystem::path& one_run, const std::filesystem::path& other_run) {
  std::ifstream one_file(prefix_hashes_file(one_run), std::ios::binary);
  std::ifstream other_file(prefix_hashes_file(other_run), std::ios::binary);
  while (true) {
    const std::optional<Hash128> one = next_prefix_hash(one_file), other = next_prefix_hash(other_file);
    if (!one || !other) return false;
    if (*one != *other) return true;
  }
}

}  // namespace conclave
