#include "simulator/scenario/python/python_reads.hpp"

#include <algorithm>

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr FileStamp kMissingStamp{};

fs::path write_ahead_log_of(const fs::path& file) {
  return file.native() + "-wal";
}

}  // namespace

void PythonReads::note_question(const Question& question) {
  const auto [entry, is_new] = asked_.try_emplace(question);
  if (!is_new) return;

  if (!question.is_about_shell()) entry->second.stamp = file_stamp(question.subject);

  // The stamp of a package's folder changes when Python creates its cache, so a sweep needs that answer at once.
  const bool can_wait =
      question.kind == QuestionKind::content || (question.kind == QuestionKind::package && !wants_compiled_reads_);
  if (question.kind == QuestionKind::listing) {
    entry->second.names = listed_names(question.subject);
  } else if (!can_wait) {
    entry->second.answer = answer_to(question);
  }
}

void PythonReads::note_write(const fs::path& file) {
  if (!written_.contains(file)) written_[file] = {file_stamp(file), file_stamp(write_ahead_log_of(file))};
}

void PythonReads::adopt(const PythonReads& libraries, const std::function<bool(const Question&)>& counts) {
  for (const auto& [file, before] : libraries.written_)
    if (counts({QuestionKind::content, file})) written_.try_emplace(file, before);

  for (const auto& [question, asked] : libraries.asked_) {
    if (!counts(question)) continue;
    asked_.try_emplace(question, asked);

    // A file that is gone was temporary, although its creation may not have been seen.
    if (asked.stamp != kMissingStamp && file_stamp(question.subject) == kMissingStamp)
      written_.try_emplace(question.subject, Written{asked.stamp, kMissingStamp});
  }
}

bool PythonReads::is_unused_module(const fs::path& file) const {
  return named_.contains(file) && !has_imported(file) && !asked_.contains({QuestionKind::content, file});
}

std::set<fs::path> PythonReads::outputs() const {
  std::set<fs::path> changed;
  std::error_code failed;
  for (const auto& [file, before] : written_) {
    // A file that is missing again was temporary. The stamp of a folder changes with its entries.
    const bool has_changed =
        before.file == kMissingStamp || (file_stamp(file) != before.file && !fs::is_directory(file, failed));
    const fs::path log = write_ahead_log_of(file);
    const bool has_logged = file_stamp(log) != before.log && !fs::is_empty(log, failed) && !failed;
    if (has_changed || has_logged) changed.insert(file);
  }
  return changed;
}

std::map<Question, std::string> PythonReads::answers() const {
  const std::set<fs::path> changed = outputs();
  std::map<Question, std::string> found;
  for (const auto& [question, asked] : asked_) {
    if (is_about_outputs(question, changed)) continue;

    std::string& answer = found[question] = asked.answer;
    if (question.kind == QuestionKind::listing) {
      answer = listing_answer(question.subject, asked.names);
    } else if (answer.empty()) {
      answer = answer_to(question);
      if (file_stamp(question.subject) != asked.stamp) answer = outdated_answer(question.kind);
    }
  }
  return found;
}

bool is_about_outputs(const Question& question, const std::set<fs::path>& outputs) {
  if (question.is_about_shell() || outputs.empty()) return false;
  const fs::path subject = question.subject;
  const auto is_entry = [&](const fs::path& output) { return output.parent_path() == subject; };
  if (question.kind == QuestionKind::time && std::ranges::any_of(outputs, is_entry)) return true;
  if (question.kind != QuestionKind::listing) return outputs.contains(subject);
  return std::ranges::any_of(outputs, [&](const fs::path& output) { return could_list(subject, output); });
}

PythonReads& python_reads() {
  static PythonReads only;
  return only;
}

}  // namespace conclave
