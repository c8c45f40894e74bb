// Finds the window of a reliable layer that limits a stream of messages. A stream can complete at most one window in
// each round trip, so the window is its limit if more is offered and nearly that much completes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

struct WindowLimit {
  std::string name;                  ///< An example is "the `window` of `exactly_once`".
  std::string advice;                ///< It is a sentence with the measurement and the remedy.
  std::vector<std::string> options;  ///< The list has the path of each option that is below `needed`.
  std::uint32_t needed = 0;          ///< With this window, the stream carries its offered rate.
};

/// Examines the stream whose messages waited longest in total. Returns nothing for other kinds of work.
std::optional<WindowLimit> find_window_limit(const WorkAccount& account, Time end, const RunFacts& facts);

}  // namespace conclave
