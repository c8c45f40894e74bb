#include "python/natives/timer_labelling.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <string>

#include "core/hosting/timer_labels.hpp"
#include "python/context.hpp"

namespace conclave::python {

namespace {

constexpr std::size_t kKeyTextBytesMax = 60;
/// The most frames of libraries between the user's code and a timer.
constexpr int kLibraryFramesMax = 32;

/// Returns an empty text for any other object, and for a string that is not valid Unicode. It borrows from the object.
std::string_view text_of_string(Py object) {
  if (!is_instance(object, api.PyUnicode_Type)) return {};
  PySize size = 0;
  const char* text = api.PyUnicode_AsUTF8AndSize(object, &size);
  if (text) return {text, static_cast<std::size_t>(size)};
  take_exception();
  return {};
}

std::string_view first_text_in(Py key) {
  if (!is_instance(key, api.PyTuple_Type)) return text_of_string(key);
  for (PySize i = 0, size = api.PyTuple_Size(key); i < size; i++)
    if (const std::string_view text = text_of_string(api.PyTuple_GetItem(key, i)); !text.empty()) return text;
  return {};
}

std::string_view without_serial_number(std::string_view text) {
  constexpr std::string_view kSeparators = "-_:/#. ";
  for (std::size_t i = 1; i + 1 < text.size(); i++)
    if (text[i + 1] >= '0' && text[i + 1] <= '9' && kSeparators.find(text[i]) != kSeparators.npos)
      return text.substr(0, i);
  return text;
}

/// Returns the folder of a module with a slash at its end, or an empty text if the module has no file.
std::string folder_of_module(const char* name) try {
  const Object file = Object::own(api.PyImport_ImportModule(name))["__file__"];
  const std::string_view path = text_of_string(file.get());
  return std::string(path.substr(0, path.rfind('/') + 1));
} catch (const Raised&) {
  take_exception();
  return {};
}

/// The labels of the lines of one function.
class CodePlaces {
 public:
  explicit CodePlaces(Object code) : code_(std::move(code)) {
    static const std::string standard_library = folder_of_module("os"), package = folder_of_module("conclave");
    const Object file = code_["co_filename"];
    const std::string_view path = text_of_string(file.get());
    const auto is_below = [&](const std::string& folder) { return !folder.empty() && path.starts_with(folder); };
    if (!path.starts_with('<') && !is_below(standard_library) && !is_below(package))
      file_ = std::filesystem::path(path).filename().string();
  }

  bool is_users() const { return !file_.empty(); }
  const std::string& label(int line) {
    std::string& text = labels_[line];
    if (text.empty()) text = fmt::format("{}:{}", file_, line);
    return text;
  }

 private:
  Object code_;  ///< The reference keeps the address, which is the key of this object, from being used again.
  std::string file_;
  std::map<int, std::string> labels_;
};

CodePlaces& places_of_frame(Py frame) {
  // Like the interpreter, the table is never destroyed. Nobody walks through it, so its order reaches no result.
  static auto* const known = new std::map<Py, CodePlaces>();
  const Object code = Object::own(api.PyFrame_GetCode(frame));
  return known->try_emplace(code.get(), code).first->second;
}

}  // namespace

void label_timer_by_key(TimerKey timer, Py key) {
  if (!TimerLabels::current) return;
  const std::string_view text = without_serial_number(first_text_in(key));
  if (!text.empty() && text.size() <= kKeyTextBytesMax) TimerLabels::current->label(current_step().self, timer, text);
}

void label_timer_by_place(TimerKey timer) {
  const Py innermost = TimerLabels::current ? api.PyEval_GetFrame() : nullptr;
  if (!innermost) return;

  Object frame = Object::borrow(innermost);
  for (int depth = 0; depth < kLibraryFramesMax && !frame.is_none(); depth++) {
    if (CodePlaces& places = places_of_frame(frame.get()); places.is_users())
      return TimerLabels::current->label(current_step().self, timer,
                                         places.label(api.PyFrame_GetLineNumber(frame.get())));
    frame = frame.attribute<"f_back">();
  }
}

}  // namespace conclave::python
