// A line on the terminal while something long goes on. Nothing when there is no terminal.
#pragma once

#include <chrono>
#include <functional>
#include <string>

namespace conclave {

class Progress {
 public:
  using Clock = std::chrono::steady_clock;

  /// Stays silent for `patience`: what is over by then needs no line.
  explicit Progress(Clock::duration patience = {});
  /// Shows the text, at most five times a second; it is only made when it is shown.
  void show(const std::function<std::string()>& text);
  bool has_terminal() const { return terminal_; }
  /// Takes the line away.
  void clear();
  /// Since it was made.
  double seconds() const { return std::chrono::duration<double>(Clock::now() - started_).count(); }

 private:
  const bool terminal_;
  const Clock::time_point started_;
  Clock::time_point next_;
  bool shown_ = false;
};

}  // namespace conclave
