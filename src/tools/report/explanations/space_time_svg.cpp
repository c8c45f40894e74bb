#include "tools/report/explanations/space_time_svg.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <tuple>
#include <vector>

#include "core/units.hpp"
#include "simulator/trace/export/xml_text.hpp"
#include "tools/report/explanations/diagram_lanes.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/wrapped_line.hpp"

namespace conclave {

namespace {

constexpr double kLeft = 120, kRight = 24, kNumbers = 60,  // room for numbers behind the last event
    kLegend = 26, kLane = 44, kBottom = 34, kNumberRadius = 9;
constexpr double kLine = 24;  ///< height of a line of words
constexpr std::size_t kColours = 12;
/// With more lanes than this, they are drawn closer together.
constexpr std::size_t kSpaciousLanesMax = 8;
constexpr double kDenseLane = 30;

// The first five sides are colour-blind safe (Okabe and Ito, 2008). web/src/space_time.js has the same order.
struct DiagramPalette {
  std::string_view paper, ink, bad, warning;
  std::array<std::string_view, kColours> sides;
};
constexpr DiagramPalette kLightPalette{"#fff",
                                       "#1b1f23",
                                       "#b3261e",
                                       "#8a5a00",
                                       {"#0072b2", "#c25400", "#008a65", "#b35c90", "#a87400", "#6a3d9a", "#00a3b8",
                                        "#7a9a01", "#1b2f7a", "#d11fc4", "#5e3a1a", "#777"}};
constexpr DiagramPalette kDarkPalette{"#15181b",
                                      "#e8eaed",
                                      "#ff8a80",
                                      "#f0c04a",
                                      {"#56b4e9", "#ff9248", "#2fc79a", "#e39cc6", "#f0c04a", "#b89cf0", "#7fe9f2",
                                       "#b9dc4a", "#7084ff", "#ff6bef", "#c79a73", "#bbb"}};

/// The rules use no CSS variables, which converters to PDF do not support.
std::string colour_rules(const DiagramPalette& palette) {
  std::string rules;
  for (std::size_t side = 0; side < palette.sides.size(); side++)
    rules += fmt::format(".story .side{0}{{stroke:{1};fill:{1}}}", side, palette.sides[side]);
  return rules + fmt::format(
                     ".story{{background:{0};color:{1}}}.story text.number{{fill:{0}}}.story text.benign{{fill:{3}}}"
                     ".story .lost,.story .key{{stroke:{2};fill:{2}}}.story text.faulty,.story .fault{{fill:{2}}}",
                     palette.paper, palette.ink, palette.bad, palette.warning);
}

std::string diagram_style() {
  return ".story{font:13px system-ui,sans-serif}.story text,.story .step{fill:currentColor}"
         ".story .lane{stroke:currentColor;opacity:.25}.story .down{fill:currentColor;opacity:.16}"
         ".story .lost,.story .key{stroke-dasharray:5 4}.story .cross{stroke-dasharray:none;stroke-width:2}"
         ".story text.faulty{font-weight:bold}.story text.benign{font-style:italic}"
         ".story .sentence{font-size:17px;font-weight:bold}.story text.number{font-size:11px}" +
         colour_rules(kLightPalette) + "@media screen and (prefers-color-scheme:dark){" + colour_rules(kDarkPalette) +
         "}";
}

/// Labels have microseconds, like the list of steps on the page. With fewer digits, close events late in a run would
/// look equal.
std::string time_label(std::int64_t time_ns) {
  const auto ns = static_cast<double>(time_ns);
  const bool is_short = time_ns > 0 && ns < 1e9;
  std::string number = is_short ? fmt::format("{:.3f}", ns / 1e6) : fmt::format("{:.6f}", ns / 1e9);
  number.erase(number.find_last_not_of('0') + 1);
  if (number.ends_with('.')) number.pop_back();
  return number + (is_short ? " ms" : " s");
}

/// Maps times to horizontal positions.
class TimeScale {
 public:
  /// A period without events is drawn no longer than `idle_ns`. Requires at least one time.
  TimeScale(std::vector<std::int64_t> times, std::int64_t idle_ns, double width) : width_(width) {
    std::sort(times.begin(), times.end());
    times.erase(std::unique(times.begin(), times.end()), times.end());

    double length = 0;
    for (std::size_t i = 0; i < times.size(); i++) {
      const std::int64_t gap = i == 0 ? 0 : times[i] - times[i - 1];
      if (gap > idle_ns) cuts_.push_back(length + static_cast<double>(idle_ns) / 2);
      length += static_cast<double>(std::min(gap, idle_ns));
      places_[times[i]] = length;
    }
    scale_ = (width - kLeft - kRight - kNumbers) / std::max(length, 1.0);
  }

  /// A time between two of the times is interpolated, and one outside them is at the edge.
  double x(std::int64_t time_ns) const {
    const auto after = places_.lower_bound(time_ns);
    if (after == places_.end()) return width_ - kRight;
    if (after->first == time_ns) return kLeft + 10 + after->second * scale_;
    if (after == places_.begin()) return kLeft;
    const auto before = std::prev(after);
    const double share =
        static_cast<double>(time_ns - before->first) / static_cast<double>(after->first - before->first);
    return kLeft + 10 + (before->second + share * (after->second - before->second)) * scale_;
  }
  std::vector<double> cuts() const {
    std::vector<double> xs;
    for (const double cut : cuts_) xs.push_back(kLeft + 10 + cut * scale_);
    return xs;
  }
  const std::map<std::int64_t, double>& places() const { return places_; }

 private:
  double width_;
  std::map<std::int64_t, double> places_;
  std::vector<double> cuts_;
  double scale_ = 1;
};

struct LegendKey {
  std::string text;
  std::string_view style;  ///< empty for a side
  double x = 0;
  double y = 0;
};

class Drawing {
 public:
  Drawing(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down, bool words,
          DiagramWidth width = DiagramWidth::page)
      : trace_(trace),
        story_(story),
        words_(words),
        width_(static_cast<double>(width)),
        scale_(times(trace, story), idle(trace, story), width_),
        shown_(diagram_lanes(trace, story)) {
    for (const DiagramLane& lane : shown_)
      for (const std::uint32_t agent : lane.agents) lanes_[agent] = 0;
    for (const DownPeriod& period : down)
      if (lanes_.contains(period.agent) && period.from_ns <= scale_.places().rbegin()->first &&
          period.until_ns >= scale_.places().begin()->first)
        down_.push_back(period);

    lay_out_legend();
    double y = top() + kLane / 2 + 8;
    for (const DiagramLane& lane : shown_) {
      for (const std::uint32_t agent : lane.agents) lanes_[agent] = y;
      y += shown_.size() > kSpaciousLanesMax ? kDenseLane : kLane;
    }
    axis_ = y - kLane / 2 + kBottom - 10 + (shown_.size() > kSpaciousLanesMax ? kLane - kDenseLane : 0);
  }

  /// `footer` has lines to go below the steps.
  std::string svg(const std::vector<std::string>& footer = {}) {
    out_ = fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" class="story" viewBox="0 0 {} {}" role="img"><title>{}</title><style>{}</style>)",
        width_, axis_ + 10 + (words_ ? kLine * static_cast<double>(story_.steps.size() + footer.size()) + 10 : 0),
        markup_text(story_.sentence), diagram_style());
    if (words_) write(0, 20, "sentence", story_.sentence);

    draw_legend();
    draw_downtimes();
    for (const DiagramLane& lane : shown_) draw_lane(lane);
    draw_times();
    for (const ExplanationArrow& arrow : story_.arrows) draw_arrow(arrow);
    for (const std::size_t at : story_.decisions)
      draw_decision(scale_.x(row(at).time_ns), lanes_.at(row(at).agent) - 8);
    for (std::size_t i = 0; i < story_.steps.size(); i++) draw_step(i);

    if (words_) write_steps();
    for (std::size_t i = 0; i < footer.size(); i++)
      write(footer[i].starts_with(' ') ? 10 : 0, line_y(story_.steps.size() + i), "", footer[i]);
    return out_ + "</svg>";
  }

 private:
  CausalTraceRow row(std::size_t at) const { return trace_.rows()[at]; }

  static std::vector<std::int64_t> times(const CausalTrace& trace, const Explanation& story) {
    std::vector<std::int64_t> found;
    for (const ExplanationStep& step : story.steps) found.push_back(step.time_in(trace));
    for (const std::size_t at : story.decisions) found.push_back(trace.rows()[at].time_ns);
    for (const ExplanationArrow& arrow : story.arrows) {
      found.push_back(trace.rows()[arrow.row].time_ns);
      found.push_back(trace.rows()[trace.rows()[arrow.row].cause].time_ns);
    }
    return found;
  }

  /// The transit time of the slowest message in the picture.
  static std::int64_t idle(const CausalTrace& trace, const Explanation& story) {
    std::int64_t slowest = 0;
    for (const ExplanationArrow& arrow : story.arrows) {
      const CausalTraceRow& arrival = trace.rows()[arrow.row];
      slowest = std::max(slowest, arrival.time_ns - trace.rows()[arrival.cause].time_ns);
    }
    return slowest > 0 ? slowest : 1'000'000;
  }

  double top() const { return (words_ ? 34 : 0) + kLegend * static_cast<double>(legend_rows_); }

  /// The CSS class of an agent's name.
  std::string_view fault_style(std::uint32_t number) const {
    const FaultClass fault = trace_.roster().fault_class(agent(number));
    return fault == FaultClass::none ? "" : fault == FaultClass::benign ? "benign" : "faulty";
  }

  /// Lists the sides, then the signs and fault classes that occur, in as many rows as they need.
  void lay_out_legend() {
    for (const std::string& side : story_.sides) legend_.push_back({side, ""});
    if (legend_.size() > kColours) {
      legend_.resize(kColours);
      legend_.back().text = "others";
    }

    const auto lost = [&](const ExplanationArrow& arrow) { return row(arrow.row).kind == EventKind::dropped; };
    if (std::ranges::any_of(story_.arrows, lost)) legend_.push_back({"lost", "loss"});
    if (!story_.decisions.empty()) legend_.push_back({"decided", "decision"});
    const auto has = [&](std::string_view style) {
      return std::ranges::any_of(lanes_, [&](const auto& lane) { return fault_style(lane.first) == style; });
    };
    if (has("faulty")) legend_.push_back({trace_.has_fault_classes() ? "Byzantine" : "faulty", "faulty"});
    if (has("benign")) legend_.push_back({"benign fault", "benign"});
    if (!down_.empty()) legend_.push_back({"down", "shade"});

    double x = width_;
    for (LegendKey& key : legend_) {
      const double width = 46 + 7.5 * static_cast<double>(key.text.size());
      if (x + width > width_) {
        x = words_ ? kLeft : 4;
        legend_rows_++;
      }
      key.x = std::exchange(x, x + width);
      key.y = top() - 14;
    }
  }

  void write(double x, double y, std::string_view style, std::string_view text) {
    out_ += fmt::format(R"(<text x="{:.1f}" y="{:.1f}" class="{}">{}</text>)", x, y, style, markup_text(text));
  }

  void draw_legend() {
    for (std::size_t i = 0; i < legend_.size(); i++) {
      const auto& [text, style, x, y] = legend_[i];
      if (style.empty())
        out_ += fmt::format(R"(<line class="side{}" x1="{}" x2="{}" y1="{}" y2="{}" stroke-width="3"/>)",
                            std::min(i, kColours - 1), x, x + 20, y, y);
      if (style == "loss")
        out_ += fmt::format(R"(<g class="key"><line x1="{0}" x2="{1}" y1="{2}" y2="{2}"/>{3}</g>)", x - 4, x + 16, y,
                            cross(x + 16, y));
      if (style == "shade") draw_shade(x, x + 20, y);
      if (style == "decision") draw_decision(x + 14, y);
      write(x + 26, y + 4, style, text);
    }
  }

  double line_y(std::size_t line) const { return axis_ + 26 + kLine * static_cast<double>(line); }

  void write_steps() {
    for (std::size_t i = 0; i < story_.steps.size(); i++) {
      const ExplanationStep& step = story_.steps[i];
      const double y = line_y(i);
      draw_number(i, kNumberRadius + 1, y - 4);
      write(28, y, "", time_label(step.time_in(trace_)));
      write(kLeft, y, "", step.text + (step.fault.empty() ? "" : " (" + spoken(step.fault) + ")"));
    }
  }

  void draw_decision(double x, double y) {
    out_ += fmt::format(R"(<path class="step" d="M{:.1f} {:.1f}l5 6l-5 6l-5 -6z"/>)", x, y - 6);
  }

  void draw_number(std::size_t i, double x, double y) {
    out_ += fmt::format(R"(<circle class="step{}" cx="{:.1f}" cy="{:.1f}" r="{}"><title>{}</title></circle>)",
                        story_.steps[i].fault.empty() ? "" : " fault", x, y, kNumberRadius,
                        markup_text(story_.steps[i].text));
    out_ +=
        fmt::format(R"(<text class="number" x="{:.1f}" y="{:.1f}" text-anchor="middle">{}</text>)", x, y + 4, i + 1);
  }

  void draw_shade(double from, double until, double y) {
    out_ += fmt::format(R"(<rect class="down" x="{:.1f}" y="{:.1f}" width="{:.1f}" height="16"/>)", from, y - 8,
                        std::max(until - from, 2.0));
  }

  void draw_downtimes() {
    std::set<std::tuple<double, double, double>> shades;  // the agents of a shared lane often fail together
    for (const DownPeriod& period : down_)
      shades.emplace(scale_.x(period.from_ns), scale_.x(period.until_ns), lanes_.at(period.agent));
    for (const auto& [from, until, y] : shades) draw_shade(from, until, y);
  }

  void draw_lane(const DiagramLane& lane) {
    const std::uint32_t number = lane.agents.front();
    const double y = lanes_.at(number);
    out_ += fmt::format(R"(<line class="lane" x1="{}" x2="{}" y1="{}" y2="{}"/>)", kLeft, width_ - kRight, y, y);
    out_ += fmt::format(R"(<text x="{}" y="{}" text-anchor="end" class="{}">{}</text>)", kLeft - 8, y + 4,
                        fault_style(number), markup_text(lane.label));
  }

  void draw_times() {
    double free = 0;
    for (const auto& [time_ns, place] : scale_.places()) {
      const double x = scale_.x(time_ns);
      if (x < free) continue;
      free = x + 90;
      out_ += fmt::format(R"(<text x="{:.1f}" y="{}" text-anchor="middle">{}</text>)", x, axis_, time_label(time_ns));
    }

    for (const double x : scale_.cuts())  // above the labels, which they would overlap
      out_ += fmt::format(R"(<text x="{:.1f}" y="{}" text-anchor="middle">⋯</text>)", x, axis_ - 14);
  }

  void draw_arrow(const ExplanationArrow& arrow) {
    const CausalTraceRow& arrival = row(arrow.row);
    const bool lost = arrival.kind == EventKind::dropped;
    const double x1 = scale_.x(row(arrival.cause).time_ns), y1 = lanes_.at(arrival.peer);
    const double x2 = scale_.x(arrival.time_ns), y2 = lanes_.at(arrival.agent);

    // Between shared lanes, hundreds of arrows would hide each other.
    if (shown_.size() < lanes_.size() &&
        !drawn_.emplace(std::lround(x1 / 2), std::lround(x2 / 2), y1, y2, arrow.side, lost).second)
      return;

    out_ += fmt::format(R"(<g class="{}"><title>{}</title><line x1="{:.1f}" y1="{:.1f}" x2="{:.1f}" y2="{:.1f}"/>)",
                        lost ? "lost" : fmt::format("side{}", std::min<std::size_t>(arrow.side, kColours - 1)),
                        markup_text(in_words(trace_, arrival)), x1, y1, x2, y2);
    out_ += (lost ? cross(x2, y2) : fmt::format(R"(<circle cx="{:.1f}" cy="{:.1f}" r="3"/>)", x2, y2)) + "</g>";
  }

  static std::string cross(double x, double y) {
    return fmt::format(R"(<path class="cross" d="M{:.1f} {:.1f}m-5 -5l10 10m0 -10l-10 10"/>)", x, y);
  }

  /// Numbers that would hide each other are drawn side by side.
  void draw_step(std::size_t i) {
    const CausalTraceRow& event = row(story_.steps[i].row);
    const double y = lanes_.at(event.agent) - 12;
    double& free = taken_.try_emplace(event.agent, 0).first->second;
    const double x = std::max(scale_.x(story_.steps[i].time_in(trace_)), free);
    free = x + 2 * kNumberRadius + 1;
    draw_number(i, x, y);
  }

  const CausalTrace& trace_;
  const Explanation& story_;
  bool words_;
  double width_;
  TimeScale scale_;
  std::vector<DiagramLane> shown_;
  std::vector<DownPeriod> down_;                                                 ///< the periods in the picture
  std::set<std::tuple<long, long, double, double, std::uint32_t, bool>> drawn_;  ///< the arrows drawn so far
  std::vector<LegendKey> legend_;
  std::size_t legend_rows_ = 0;
  std::map<std::uint32_t, double> lanes_;  ///< The height of each agent's line.
  std::map<std::uint32_t, double> taken_;  ///< The first free position for a number on each agent's line.
  double axis_ = 0;                        ///< the height of the time labels
  std::string out_;
};

}  // namespace

std::string draw(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down,
                 DiagramWidth width) {
  return story.steps.empty() && story.arrows.empty() ? std::string() : Drawing(trace, story, down, false, width).svg();
}

std::string draw_with_words(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down,
                            std::span<const std::string> causes) {
  if (story.steps.empty() && story.arrows.empty()) return {};

  std::stringstream text;
  if (!causes.empty()) text << "\nFaults and their effects:\n";
  for (const std::string& cause : causes) text << wrapped_line("• ", 2, cause, LineBreaks::between_words);
  std::vector<std::string> footer;
  for (std::string line; std::getline(text, line);) footer.push_back(line);
  return Drawing(trace, story, down, true).svg(footer);
}

std::string markup_text(std::string_view text) {
  std::string out = xml_text(text);
  std::erase_if(out, [](char c) { return c == '\t' || c == '\n' || c == '\r'; });
  return out;
}

}  // namespace conclave
