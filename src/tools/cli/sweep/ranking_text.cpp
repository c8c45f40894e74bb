// The console's form of a ranking of settings (sweep/sensitivity/ranking.hpp).

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/report/wrapped_line.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/sensitivity/ranking.hpp"
#include "tools/sweep/settings/setting_differences.hpp"
#include "tools/sweep/statistics/comparison.hpp"

namespace conclave {

namespace {

class RankingText {
 public:
  using Entry = nlohmann::ordered_json;

  explicit RankingText(const Entry& ranking) : ranking_(ranking) {
    for (const char* list : {"settings", "not_varied"})
      for (const Entry& setting : ranking.at(list)) paths_.push_back(setting.at("path"));
  }

  std::string text() const {
    std::string out = fmt::format("\n{}: {}{}\n", ranking_.value("label", ""), figure_of(ranking_),
                                  ranking_.at("marks").empty() ? "" : "; the unchanged scenario " + marks_of(ranking_));

    std::map<std::string, std::vector<std::string>> by_effect;
    for (const Entry& setting : ranking_.at("settings")) {
      std::string effect = setting.at("effect");
      if (effect == "unconfirmed" && setting.value("rare", false)) effect = "rare";
      by_effect[effect].push_back(effect == "none" || effect == "unconfirmed" ? name_of(setting) : row_of(setting));
    }

    if (!by_effect.contains("better")) out += "no change was confirmed to improve it\n";
    for (const auto& [effect, heading] : {std::pair("better", "settings that can improve it"),
                                          {"worse", "settings that only make it worse"},
                                          {"marked", "settings whose change fails or drops work"},
                                          {"rare", "settings that affect too few seeds to be judged; raise --seeds"}})
      if (by_effect.contains(effect)) out += fmt::format("{}\n{}", heading, join_text(by_effect[effect], ""));

    out += '\n' + list_line("within the noise, or not among the leading", by_effect["unconfirmed"]) +
           list_line("no effect above 1% on " + counted(ranking_.at("seeds").get<std::uint64_t>(), "seed"),
                     by_effect["none"]);
    if (const std::size_t skipped = ranking_.at("not_varied").size(); skipped > 0)
      out += fmt::format("not varied: {} (--json gives the reasons)\n", counted(skipped, "setting"));
    if (!ranking_.at("complete")) out += "Some runs are not done, so the ranking can change.\n";
    return out +
           fmt::format(
               "Selected on {} paired seeds, and measured on {} fresh ones. No combinations of changes were tested.\n",
               ranking_.value("seeds", 0), ranking_.value("fresh_seeds", 0));
  }

 private:
  static std::string list_line(const std::string& heading, const std::vector<std::string>& names) {
    constexpr std::size_t kRoom = kConsoleColumns - 26;
    std::string line = heading + ":";
    for (std::size_t i = 0; i < names.size(); i++) {
      if (i > 0 && line.size() + names[i].size() > kRoom)
        return fmt::format("{} and {} more (--json)\n", line, names.size() - i);
      line += (i > 0 ? ", " : " ") + names[i];
    }
    return names.empty() ? "" : line + '\n';
  }

  static std::string marks_of(const Entry& entry) {
    return join_text(entry.at("marks").get<std::vector<std::string>>(), ", ");
  }

  static std::string percent_of(const Entry& entry, const char* key = "change") {
    return entry.at(key).is_null() ? "from 0" : fmt::format("{:+.0f}%", 100 * entry.value(key, 0.0));
  }

  static std::string effect_text_of(const Entry& change) {
    std::string text = change.contains("failed_work_change") ? "failed work " + percent_of(change, "failed_work_change")
                                                             : percent_of(change);
    if (const int affected = change.at("affected_seeds"), seeds = change.at("seeds"); 2 * affected <= seeds)
      text += fmt::format("; affects {} of {} seeds", affected, seeds);
    return text;
  }

  static std::string value_of(const Entry& entry) { return entry.at("shown"); }

  std::string name_of(const Entry& setting) const { return short_parameter_name(setting.at("path"), paths_); }

  std::string figure_of(const Entry& entry) const {
    const std::string unit = ranking_.value("shown_unit", "");
    return estimate_text({1, entry.at("figure")}, ranking_.value("shown_factor", 1.0), false) +
           (unit.starts_with("1/")        ? unit.substr(1)
            : unit.empty() || unit == "%" ? unit
                                          : " " + unit);
  }

  std::string row_of(const Entry& setting) const {
    std::vector<std::string> parts;
    for (const Entry& change : setting.at("changes")) {
      std::string part = value_of(change) + ":";
      if (change.at("confirmed"))
        part += fmt::format(" {} ({})", figure_of(change), effect_text_of(change));
      else if (change.at("effect") != "marked" && !change.at("figure").is_null())
        part += fmt::format(" {}", change.at("effect") == "none" ? "the same" : figure_of(change) + " (unconfirmed)");
      parts.push_back(change.at("marks").empty() ? part : part + " ✘ " + marks_of(change));

      std::vector<std::string> worse;
      for (const Entry& other : change.at("worse"))
        if (change.at("effect") == "better") worse.push_back(other.value("label", "") + " " + percent_of(other));
      if (!worse.empty()) parts.back() += " at the cost of " + join_text(worse, ", ");
    }

    return fmt::format("  {} = {} ({})\n", setting.value("path", ""), value_of(setting), setting.value("origin", "")) +
           wrapped_line("      ", 6, join_text(parts, " · "));
  }

  const Entry& ranking_;
  std::vector<std::string> paths_;
};

}  // namespace

std::string sweep_answer_text(const Store& store, const SweepPlan& plan, const Where& where) {
  const nlohmann::ordered_json ranking = ranking_json(store, plan);
  if (!ranking.is_null() && where.empty()) return RankingText(ranking).text();

  const ComparedPoints comparison = compare_points(store, plan, where, TableReader::console);
  std::string answer = console_text(comparison);
  for (const std::string& line : comparison.advice) answer += line + "\n";
  for (const std::string& note : setting_notes(store, plan, where)) answer += note + "\n";
  return answer;
}

}  // namespace conclave
