// Copies of broadcasts that link rules hold back beyond the window in which they would have arrived. Each copy is
// judged once, in that window, and the late ones are written down for the window in which they come: eight bytes each
// where many are late, one after the other in memory.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "simulator/engine/windowed/agenda.hpp"

namespace conclave {

class LateArrivals {
 public:
  /// Keeps keys of arrivals in that window (window_state.hpp). Requires a window after the one that was opened last.
  void keep(std::int64_t window, AgentId to, std::span<const std::uint64_t> keys) {
    if (!written_ || written_window_ != window) written_ = &pages_[written_window_ = window];
    if (written_->runs.empty() || written_->runs.back().to != to) begin_run(to);
    for (const std::uint64_t key : keys) written_->keys.add(store_) = key;
  }

  /// The first window that has something.
  std::optional<std::int64_t> first() const {
    return pages_.empty() ? std::nullopt : std::optional(pages_.begin()->first);
  }

  /// Begins a window. Requires that no earlier one has anything left.
  void open(std::int64_t window) {
    open_.keys.clear(store_);
    open_.runs.clear();
    written_ = nullptr;
    next_ = 0;
    const auto page = pages_.find(window);
    if (page == pages_.end()) return;
    open_ = std::move(page->second);
    pages_.erase(page);
    for (std::size_t i = 0; i < open_.runs.size(); i++)
      open_.runs[i].end = i + 1 < open_.runs.size() ? open_.runs[i + 1].first : open_.keys.size();
    std::sort(open_.runs.begin(), open_.runs.end(),
              [](const Run& a, const Run& b) { return std::pair(a.to, a.first) < std::pair(b.to, b.first); });
  }
  /// The next agent that has something in the window, in ascending order, or kNobody.
  AgentId next() const { return next_ < open_.runs.size() ? open_.runs[next_].to : kNobody; }
  /// Appends the keys of what comes to the agent. Requires that it is not beyond next().
  void collect(AgentId to, std::vector<std::uint64_t>& keys) {
    for (; next_ < open_.runs.size() && open_.runs[next_].to == to; next_++) {
      const Run& run = open_.runs[next_];
      std::size_t found = keys.size();
      keys.resize(found + run.end - run.first);
      for (std::size_t i = run.first; i < run.end; i++) keys[found++] = open_.keys[i];
    }
  }

 private:
  /// Small blocks, for where delays are long most windows have few late copies or one.
  using Keys = Blocks<std::uint64_t, 16>;
  /// Keys of one agent that were written one after the other.
  struct Run {
    AgentId to;
    std::size_t first;
    std::size_t end;  ///< known when the window is open
  };
  /// What comes in one window.
  struct Page {
    Keys keys;
    std::vector<Run> runs;
  };
  [[gnu::noinline]] void begin_run(AgentId to) { written_->runs.push_back({to, written_->keys.size(), 0}); }

  std::map<std::int64_t, Page> pages_;  ///< by window
  Keys::Store store_;
  Page* written_ = nullptr;  ///< the page that was written to last, mostly that of the next window
  std::int64_t written_window_ = 0;
  Page open_;             ///< the window that is open
  std::size_t next_ = 0;  ///< run
};

}  // namespace conclave
